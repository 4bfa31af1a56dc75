/** Puts the relay in front of the gRPC handlers, which also serve gRPC-Web, the JSON API and pipelines. */
import {
  adminMethods,
  backupMethods,
  DatabaseMovingError,
  indexMethods,
  kvMethods,
  OutcomeUnknownError,
  queueMethods,
  signingKeyMethods,
} from '../../api/index.ts';
import { featureVersions } from '../../api/model/index.ts';
import type { MethodHandler } from '../../net/index.ts';
import { Consistency, GetRequest } from '../../protos/gen/kv.ts';
import { AtomicSession } from '../../protos/gen/relay.ts';
import type { PipelinedRequest } from '../codec/pipeline-codec.ts';
import type { CallWrapper } from '../grpc/call-wrapper.ts';
import type { Caller, Route, RouteOf, Unary } from '../grpc/routes.ts';
import type { Clock } from '../../base/clock.ts';
import { isPromise } from '../../base/realms.ts';
import type { Feature, Repetition } from './ports.ts';
import { PulledCall } from './pulled-call.ts';
import type { Relay } from './relay.ts';

type Deps = { readonly relay: Relay; readonly calls: CallWrapper; readonly clock: Clock };

const { Settle, DeleteSchedule, Release, RunSchedule } = queueMethods;
const { DropIndex } = indexMethods;
const { RemoveIssuer, RemoveSigningKey } = signingKeyMethods;

/** These ask about the node that they reach. */
const ownPaths: ReadonlySet<string> = new Set([
  kvMethods.Probe.path,
  adminMethods.SampleTraffic.path,
]);

/** The methods that a node of an older release lacks. The entry node refuses them, so that the error names the cause (N-9). */
const newMethods = new Map<string, Feature>([
  [Release.path, { name: 'the release of held jobs', version: featureVersions.heldCopies }],
  [RunSchedule.path, { name: 'running a schedule now', version: featureVersions.scheduleRuns }],
]);

const absenceTests = new Map<string, (response: Uint8Array) => boolean>([
  [DeleteSchedule.path, (bytes) => !DeleteSchedule.response.decode(bytes).existed],
  [Release.path, (bytes) => !Release.response.decode(bytes).released],
  [DropIndex.path, (bytes) => !DropIndex.response.decode(bytes).existed],
  [RemoveIssuer.path, (bytes) => !RemoveIssuer.response.decode(bytes).existed],
  [RemoveSigningKey.path, (bytes) => !RemoveSigningKey.response.decode(bytes).existed],
  [
    Settle.path,
    (bytes) => {
      const { settled } = Settle.response.decode(bytes);
      return (
        settled !== undefined && settled.failedAcknowledge.length + settled.failedReject.length > 0
      );
    },
  ],
]);

/** Returns the handler for clients of the route at `path`. */
export function relayedHandler(path: string, route: Route, { relay, calls }: Deps): MethodHandler {
  const handler = calls.wrap(route);
  const isData = route.access === 'read' || route.access === 'write';
  if (isData ? ownPaths.has(route.path) : path !== backupMethods.Save.path) return handler;
  const isLongLived =
    route.streams === 'both' || (route.streams === 'responses' && route.isLongLived === true);
  relay.add({
    path,
    handler,
    isLongLived,
    isWrite: route.retry !== 'read' && !isLongLived,
    repetitionOf: (request) => repetitionOf(route, request),
    feature: newMethods.get(route.path),
    isOpening: path === kvMethods.Get.path ? isOpening : undefined,
    reportsAbsence: absenceTests.get(route.path),
  });
  const { routing } = relay;
  if (handler.kind === 'stream') {
    return {
      ...handler,
      open: (call) =>
        routing.isNeeded
          ? relay.route(path, call, () => calls.findDatabase(route, call))
          : handler.open(call),
    };
  }
  return {
    kind: 'single',
    handle: (call, request) => {
      if (routing.isNeeded)
        relay.route(path, call, () => calls.findDatabase(route, call, request), request);
      else handler.handle(call, request);
    },
  };
}

/** `openKv` sends this read of no keys. */
const opening = GetRequest.encode({ consistency: Consistency.CONSISTENCY_EVENTUAL }).finish();

function isOpening(request: Uint8Array): boolean {
  return Buffer.compare(request, opening) === 0;
}

function repetitionOf({ path, retry }: Route, request: Uint8Array): Repetition | undefined {
  if (path !== kvMethods.Atomic.path) return retry === 'idempotent' ? 'asIs' : undefined;
  try {
    return AtomicSession.decode(request).session === undefined ? 'inSession' : 'asIs';
  } catch {
    // The owner says what is wrong with the request.
    return undefined;
  }
}

/** Like `CallWrapper.run`, for a database that is here. If it turns out to be moving, the request follows it. */
export function runOrRelay(
  route: RouteOf<Unary>,
  caller: Caller,
  request: PipelinedRequest,
  deps: Deps,
): Unary {
  const { timeoutMs, bytes } = request;
  const startedAt = deps.clock.monotonic();
  const follow = (error: unknown): Unary => {
    if (!(error instanceof DatabaseMovingError)) throw error;
    const leftMs = timeoutMs && startedAt + timeoutMs - deps.clock.monotonic();
    return relayPipelined(route, caller, { ...request, timeoutMs: leftMs }, deps);
  };
  try {
    const response = deps.calls.run(route, caller, timeoutMs, bytes);
    return isPromise(response) ? response.catch(follow) : response;
  } catch (error) {
    return follow(error);
  }
}

/** Returns the first response, which for a list is one page. */
export async function relayPipelined(
  route: RouteOf<Unary>,
  { head, remoteAddress }: Caller,
  { timeoutMs, bytes }: PipelinedRequest,
  { relay, calls }: Deps,
): Promise<Uint8Array> {
  const call = new PulledCall(head, timeoutMs, remoteAddress);
  relay.route(route.path, call, () => calls.findDatabase(route, call), bytes);
  const first = await call.next();
  call.cancel();
  if (first === undefined) throw new OutcomeUnknownError('the call ended without a response');
  return first.bytes;
}
