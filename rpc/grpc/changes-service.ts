/** `KV.Changes`: decodes the request and encodes the stream of commits. */
import { asLogIndex } from '../../base/brand.ts';
import { decodeChangesRequest, encodeChanges, encodeProgress } from '../codec/changes-codec.ts';
import { grantedChanges, LongLivedStream, sourceOf } from '../../service/index.ts';
import type {
  ChangesPort,
  ChangesReader,
  ChangeStreamEvent,
  Gateway,
  GrantedChanges,
  LongLivedStreamDeps,
  Sink,
  Receiver,
} from '../../service/index.ts';
import type { LongLivedCall } from './routes.ts';
import type { ChangesRequest } from '../../protos/gen/kv.ts';

export type ChangesServiceDeps = LongLivedStreamDeps & {
  readonly changes: ChangesPort;
  readonly gateway: Pick<Gateway, 'ageMs'>;
};

export class ChangesService {
  readonly #deps: Omit<ChangesServiceDeps, 'changes'>;
  readonly #read: GrantedChanges;

  constructor(deps: ChangesServiceDeps) {
    this.#deps = deps;
    this.#read = grantedChanges(deps.changes);
  }

  /** Throws `InvalidRequestError`. A resync ends the stream, and so does the last event of `untilNow`. */
  changes(
    request: ChangesRequest,
    { grant, deadline }: LongLivedCall,
    sink: Sink,
  ): LongLivedStream<ChangeStreamEvent> {
    const { gateway } = this.#deps;
    const { start, end, since, sinceMs, untilNow, rangeDeletes } = decodeChangesRequest(request);
    const range = { start, end };
    let reader: ChangesReader | undefined;
    const options = {
      grant,
      deadline,
      open: (receiver: Receiver<ChangeStreamEvent>, how: { readonly isCaughtUp: boolean }) => {
        const abort = new AbortController();
        reader = this.#read(grant, range, {
          ...how,
          since: since?.index,
          isWithinEntry: since !== undefined && since.order > 0,
          sinceMs,
          untilNow,
          rangeDeletes,
          signal: abort.signal,
        });
        return sourceOf(reader.events, receiver, abort);
      },
      encoder: {
        encode: (next: ChangeStreamEvent) => encodeChanges(next, gateway.ageMs(), since),
        isLast: (next: ChangeStreamEvent) => next.kind === 'resync' || next.isLast === true,
      },
      encodeKeepAlive: () =>
        encodeProgress(reader?.deliveredUpTo ?? asLogIndex(0), gateway.ageMs(), since),
    };
    return new LongLivedStream(this.#deps, options, { sink });
  }
}
