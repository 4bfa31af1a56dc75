/** A fake endpoint for testing stream failover. */
import { KvorumCallError } from '../../../client/core/errors.ts';
import type { ResumableDeps } from '../../../client/core/streams/resumable-stream.ts';
import type { ClientChannel } from '../../../client/core/transport.ts';

export type Step = Uint8Array | KvorumCallError | 'silence' | 'end';

export function failure(
  code: string,
  fields: { retryable?: boolean; outcome?: 'unknown' } = {},
): KvorumCallError {
  const { retryable = true, outcome = 'not-applied' } = fields;
  return new KvorumCallError(code, { code, retryable, outcome, grpcCode: 14, endpoint: 'e' });
}

/** Plays the next script for each stream. With no script left, it refuses connections. */
export class ScriptedChannel implements ClientChannel {
  readonly endpoint: string;
  readonly scripts: Step[][];
  readonly requests: Uint8Array[] = [];
  cancelled = 0;
  open = 0;

  constructor(endpoint: string, ...scripts: Step[][]) {
    this.endpoint = endpoint;
    this.scripts = scripts;
  }

  async connect(): Promise<boolean> {
    return await Promise.resolve(this.scripts.length > 0);
  }

  async unary(): Promise<Uint8Array> {
    return await Promise.reject(new Error('not in this test'));
  }

  async *stream(
    _path: string,
    request: Uint8Array,
    { signal }: { readonly signal?: AbortSignal | undefined },
  ): AsyncGenerator<Uint8Array, void, undefined> {
    this.open++;
    this.requests.push(request);
    try {
      for (const step of this.scripts.shift() ?? []) {
        if (step === 'end') return;
        if (step instanceof KvorumCallError) throw step;
        if (step !== 'silence') yield step;
        else {
          await new Promise<void>((resolve) => {
            signal?.addEventListener('abort', () => resolve());
          });
          this.cancelled++;
          throw failure('GRPC');
        }
      }
    } finally {
      this.open--;
    }
  }

  close(): void {
    throw new Error('not in this test');
  }
}

export function endpointsOf(channels: readonly ScriptedChannel[]): ResumableDeps['endpoints'] {
  let at = 0;
  return {
    count: channels.length,
    current: () => {
      const channel = channels[at % channels.length];
      if (channel === undefined) throw new Error('no channel');
      return channel;
    },
    moveOn: () => void at++,
  };
}
