/** A raw gRPC client over node:http2, for sending requests that a library would not. */
import { connect } from 'node:http2';
import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2';
import { decodeFailureDetail } from '../../../api/wire/index.ts';
import type { FailureDetail } from '../../../api/wire/index.ts';

export type RawResponse = {
  /** `grpc-status`; undefined when the stream was reset. */
  readonly status: number | undefined;
  readonly message: string;
  readonly detail: FailureDetail | undefined;
  /** All messages, each with its five-byte prefix. */
  readonly body: Buffer;
};

export class RawClient implements Disposable {
  readonly session: ClientHttp2Session;

  constructor(port: number) {
    this.session = connect(`http://127.0.0.1:${port}`, { maxSessionMemory: 1000 });
    this.session.on('error', () => undefined);
  }

  [Symbol.dispose](): void {
    this.session.destroy();
  }

  /** Opens a call without sending a body. */
  open(path: string, headers: Readonly<Record<string, string>> = {}): ClientHttp2Stream {
    const stream = this.session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
      ...headers,
    });
    stream.on('error', () => undefined);
    return stream;
  }

  /** Makes one call with `body` sent verbatim; see `framed`. */
  async call(
    path: string,
    body: Uint8Array,
    headers?: Readonly<Record<string, string>>,
  ): Promise<RawResponse> {
    const stream = this.open(path, headers);
    stream.end(body);
    return await readResponse(stream);
  }
}

/** Resolves when the stream closes, for any reason. */
export async function readResponse(stream: ClientHttp2Stream): Promise<RawResponse> {
  return await new Promise((resolve) => {
    let fields: Readonly<Record<string, unknown>> = {};
    const chunks: Buffer[] = [];
    const note = (headers: object): void => {
      fields = { ...fields, ...headers };
    };
    stream.on('response', note);
    stream.on('trailers', note);
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('close', () => {
      const status = fields['grpc-status'];
      const details = fields['grpc-status-details-bin'];
      resolve({
        status: typeof status === 'string' ? Number(status) : undefined,
        message: typeof fields['grpc-message'] === 'string' ? fields['grpc-message'] : '',
        detail:
          typeof details === 'string'
            ? decodeFailureDetail(Buffer.from(details, 'base64'))
            : undefined,
        body: Buffer.concat(chunks),
      });
    });
  });
}

/** Adds gRPC's prefix to `message`: the compression flag and the length. */
export function framed(message: Uint8Array, flag = 0): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt8(flag, 0);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}
