/**
 * Adds and removes a database's signing keys and issuers through any node, one change at a time, while earlier requests arrive again.
 * Every list must show exactly the acknowledged changes (U-2, U-6).
 */
import { signingKeyMethods, type Method } from '../../../api/index.ts';
import { encodeKey, encodeWhere, toIssuerRequest } from '../../../api/model/index.ts';
import type { Random } from '../../../base/random.ts';
import type { World } from '../groups/world.ts';
import { between, chance, isWorkloadEnabled, pick, streamOf } from '../seeded-random.ts';
import type { User } from './client.ts';
import { callMethod, ignoreCallError } from './single-call.ts';

const { AddSigningKey, ListSigningKeys, RemoveSigningKey, SetIssuer, ListIssuers, RemoveIssuer } =
  signingKeyMethods;
const ids = ['a', 'b', 'c'];
/** The issuer whose guard has an exception (U-10). */
const anonymousName = 'b';
/** Fewer than the requests that a database remembers. */
const changesMax = 90;
const restMsMax = 500;
const retryMs = 50;

type Deps = Pick<World, 'seed' | 'cluster' | 'findings'>;

export function hasSigningKeys(seed: number): boolean {
  return isWorkloadEnabled(seed, 'key admin');
}

export class KeyAdmin implements User {
  isIdle = true;
  readonly #database: number;
  readonly #deps: Deps;
  readonly #random: Random;
  /** It manages issuers in place of signing keys. */
  readonly #hasIssuers: boolean;
  /** The issuer that has a rule (U-9), if any. */
  readonly #ruledName: string | undefined;
  #isStopped = false;

  constructor(database: number, deps: Deps) {
    this.#database = database;
    this.#deps = deps;
    this.#random = streamOf(deps.seed, 'key admin');
    this.#hasIssuers = chance(streamOf(deps.seed, 'key admin: issuers'), 0.4);
    this.#ruledName = chance(streamOf(deps.seed, 'claim rules'), 0.25) ? ids[0] : undefined;
  }

  start(): void {
    this.isIdle = false;
    void this.#run().then(() => (this.isIdle = true));
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    const { cluster, findings } = this.#deps;
    const random = this.#random;
    const expected = new Set<string>();
    const changes: (() => Promise<object>)[] = [];
    while (changes.length < changesMax) {
      const id = pick(random, ids);
      const request = { id, requestId: String(changes.length).padStart(16, '0') };
      if (!expected.delete(id)) expected.add(id);
      const isAdded = expected.has(id);
      const change = async (): Promise<object> => await this.#change(request, isAdded);
      await this.#insist(change);
      changes.push(change);
      const listed = await this.#insist(() => this.#list());
      if (listed === undefined) return;
      const [found, wanted] = [listed.join(), [...expected].join()];
      findings.require(
        found === wanted,
        this.#hasIssuers ? 'U-6' : 'U-2',
        () => `the list is "${found}", but "${wanted}" were acknowledged`,
      );
      if (chance(random, 0.5)) void pick(random, changes)().catch(ignoreCallError);
      await cluster.scheduler.sleep(between(random, 0, restMsMax));
    }
  }

  async #change(
    request: { readonly id: string; readonly requestId: string },
    isAdded: boolean,
  ): Promise<object> {
    const { id: name, requestId } = request;
    const publicKey = publicKeyOf(name);
    if (!this.#hasIssuers)
      return await (isAdded
        ? this.#call(AddSigningKey, { publicKey, ...request })
        : this.#call(RemoveSigningKey, request));
    const require = name === this.#ruledName ? encodeWhere({ [name]: true }) : undefined;
    const read = [encodeKey(['$sub'])];
    const terms = toIssuerRequest({
      audiences: ['app'],
      keys: publicKey,
      read,
      require,
      allowAnonymous: name === anonymousName,
    });
    return await (isAdded
      ? this.#call(SetIssuer, { name, requestId, ...terms })
      : this.#call(RemoveIssuer, { name, requestId }));
  }

  async #list(): Promise<readonly string[]> {
    return this.#hasIssuers
      ? (await this.#call(ListIssuers, {})).issuers.map(
          ({ name, require, guarded, allowAnonymous }) => {
            if (!guarded || allowAnonymous !== (name === anonymousName))
              return `${name} without its guard`;
            return name === this.#ruledName && require.length === 0
              ? `${name} without its rule`
              : name;
          },
        )
      : (await this.#call(ListSigningKeys, {})).keys.map(({ id }) => id);
  }

  /** Returns undefined once stopped. */
  async #insist<Response>(attempt: () => Promise<Response>): Promise<Response | undefined> {
    while (!this.#isStopped) {
      try {
        return await attempt();
      } catch (error) {
        ignoreCallError(error);
        await this.#deps.cluster.scheduler.sleep(retryMs);
      }
    }
    return undefined;
  }

  async #call<Request, Response>(
    method: Method<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response> {
    const { cluster } = this.#deps;
    const host = pick(this.#random, cluster.hosts);
    return await callMethod({ host, cluster, database: this.#database }, method, request);
  }
}

function publicKeyOf(id: string): string {
  return JSON.stringify({
    kty: 'OKP',
    crv: 'Ed25519',
    x: Buffer.alloc(32, id).toString('base64url'),
  });
}
