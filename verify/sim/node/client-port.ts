/** A node's whole gRPC front end, without sockets. Bookings call it, and so do runs with groups, because it relays requests. */
import type { NodeParts } from '../../../node/index.ts';
import { ClientServices, PulledCall } from '../../../rpc/index.ts';
import {
  CatalogAccess,
  defaultAccess,
  type Credentials,
  type Grant,
} from '../../../service/index.ts';
import type { Host } from '../world/host.ts';

export type PortCall = {
  /** A number needs no authorization. Headers get the product's. */
  readonly database: number | ConstructorParameters<typeof PulledCall>[0];
  readonly path: string;
  /** Absent for a bidirectional call. */
  readonly request?: Uint8Array;
  readonly timeoutMs?: number | undefined;
};

/** Follows the last message of a call that succeeds. */
export const endOfCall = new Uint8Array();

export type ClientPort = (
  call: PortCall,
  gone: AbortSignal,
) => {
  readonly messages: AsyncGenerator<Uint8Array, void, undefined>;
  readonly take: (message: Uint8Array) => Promise<void> | undefined;
};

export function openClientPort(
  {
    gateway,
    requests,
    streams,
    callerClock,
    relay,
    clusterId,
    stores,
    groups,
    hasState,
    tokenTime,
  }: NodeParts,
  { host, onFatal }: { readonly host: Host; readonly onFatal: (error: unknown) => void },
): ClientPort {
  const access = new CatalogAccess({
    clusterId,
    hasState,
    tokenTime,
    gateway,
    clock: host.clock,
    catalog: () => stores.stateMachine.catalog,
    groups: groups.routing,
    ageMs: () => gateway.ageMs(),
    hasLease: () => gateway.tryLeaseRead() !== undefined,
  });
  const { handlers } = new ClientServices({
    gateway,
    requests,
    callerClock,
    relay,
    watch: streams.watches,
    lists: streams.lists,
    changes: streams.changes,
    queues: streams.queues,
    guard: {
      authorize: (head, ...rest) => numbered(head) ?? access.authorize(head, ...rest),
      admit: (head, need) => numbered(head) ?? access.admit(head, need),
      isAuthenticated: () => true,
    },
    clock: host.clock,
    onBug: onFatal,
  });
  return (asked, gone) => {
    const handler = handlers.get(asked.path);
    if (handler === undefined) throw new Error(`the simulator does not serve ${asked.path}`);
    const call = new PulledCall(
      typeof asked.database === 'number'
        ? { authorization: undefined, database: String(asked.database) }
        : { ...asked.database },
      asked.timeoutMs,
      undefined,
    );
    gone.addEventListener('abort', () => call.cancel());
    const sink = handler.kind === 'stream' ? handler.open(call) : undefined;
    if (handler.kind === 'single') handler.handle(call, Buffer.from(asked.request ?? []));
    return {
      messages: responsesOf(call),
      take: (message) => sink?.onMessage(Buffer.from(message)),
    };
  };
}

function numbered(head: Credentials): Grant | undefined {
  const database = Number(head.database);
  return Number.isNaN(database) ? undefined : { ...defaultAccess, database };
}

async function* responsesOf(call: PulledCall): AsyncGenerator<Uint8Array, void, undefined> {
  for (let next = await call.next(); next !== undefined; next = await call.next()) {
    yield next.bytes;
    next.onSent?.();
  }
  yield endOfCall;
}
