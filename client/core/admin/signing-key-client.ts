/** Manages the signing keys and issuers of the client's database. */
import { signingKeyMethods } from '../../../api/index.ts';
import { toIssuerRequest, type NewIssuer } from '../../../api/model/index.ts';
import { hexOf } from '../../../base/byte-arrays.ts';
import type * as wire from '../../../protos/gen/signing.ts';
import type { KvorumClient } from '../../transport/client.ts';

export class SigningKeyClient {
  readonly #client: Pick<KvorumClient, 'call'>;

  constructor(client: Pick<KvorumClient, 'call'>) {
    this.#client = client;
  }

  async add(
    key: Omit<wire.IAddSigningKeyRequest, 'requestId'>,
  ): Promise<wire.AddSigningKeyResponse> {
    return await this.#client.call(signingKeyMethods.AddSigningKey, {
      requestId: newRequestId(),
      ...key,
    });
  }

  async list(): Promise<readonly wire.SigningKey[]> {
    return (await this.#client.call(signingKeyMethods.ListSigningKeys, {})).keys;
  }

  /** Returns false if there is no such key. */
  async remove(id: string): Promise<boolean> {
    const request = { id, requestId: newRequestId() };
    return (await this.#client.call(signingKeyMethods.RemoveSigningKey, request)).existed;
  }

  /** If the stored issuer has rules, this needs `require` or `refuse`. Empty lists remove the rules. */
  async setIssuer(issuer: NewIssuer): Promise<wire.SetIssuerResponse> {
    const request = { requestId: newRequestId(), ...toIssuerRequest(issuer) };
    return await this.#client.call(signingKeyMethods.SetIssuer, request);
  }

  async listIssuers(request: wire.IListIssuersRequest = {}): Promise<readonly wire.Issuer[]> {
    return (await this.#client.call(signingKeyMethods.ListIssuers, request)).issuers;
  }

  /** Returns false if there is no such issuer. */
  async removeIssuer(name: string): Promise<boolean> {
    const request = { name, requestId: newRequestId() };
    return (await this.#client.call(signingKeyMethods.RemoveIssuer, request)).existed;
  }
}

function newRequestId(): string {
  return hexOf(crypto.getRandomValues(new Uint8Array(8)));
}
