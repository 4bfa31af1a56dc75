/** A call of a gRPC handler within this process, whose messages the JSON API takes one by one. */
import { HeldCall } from '../http/held-call.ts';
import { Failure } from './failure.ts';

const ended = new Failure(503, 'STOPPING', 'The call has ended.');

export class JsonCall extends HeldCall {
  /** Releases the previous message. */
  async messageOrFailure(): Promise<Uint8Array | Failure> {
    return (await this.message()) ?? (this.failure ? Failure.of(this.failure) : ended);
  }
}
