/** `KV.Pipeline`: routes each stream's requests to the KV service, and reports this node's status to the clients. */
import { pipelinedOnNodeMax } from '../../api/index.ts';
import { KvorumError } from '../../base/errors.ts';
import { FairShare, type Party } from '../../base/fair-share.ts';
import type { CallHead, MethodHandler, ServerCall } from '../../net/index.ts';
import type { PipelineNode } from '../codec/pipeline-codec.ts';
import { PipelineStream } from './pipeline-stream.ts';
import { invariant } from '../../base/invariant.ts';
import { pipelinedMethods } from '../codec/pipeline-codec.ts';
import type { CallWrapper, CallWrapperDeps } from './call-wrapper.ts';
import type { Route, RouteOf, Stream, Unary } from './routes.ts';
import { relayPipelined, runOrRelay } from '../relay/grpc-methods.ts';
import type { Relay } from '../relay/relay.ts';
import { isLast } from './stream-writer.ts';

type PipelineServiceDeps = Pick<CallWrapperDeps, 'clock' | 'gateway' | 'guard'> & {
  readonly relay?: Relay;
};

export class PipelineService {
  readonly #deps: PipelineServiceDeps;
  readonly #calls: CallWrapper;
  readonly #routes = new Map<string, RouteOf<Unary>>();
  readonly #streams = new Set<PipelineStream>();
  readonly #load = new FairShare(pipelinedOnNodeMax);
  #node: PipelineNode = { isLeader: false, leader: '', term: 0, isStopping: false };
  /** The status for streams whose database is in another group. */
  #relaying: { readonly base: PipelineNode; readonly node: PipelineNode } | undefined;

  constructor(deps: PipelineServiceDeps, calls: CallWrapper, routes: ReadonlyMap<string, Route>) {
    this.#deps = deps;
    this.#calls = calls;
    for (const [name, { path }] of Object.entries(pipelinedMethods)) {
      const route = routes.get(path);
      if (route?.streams === 'none') this.#routes.set(name, route);
      else if (route?.streams === 'responses' && !route.isLongLived && route.audit === undefined)
        this.#routes.set(name, { ...route, handle: (...args) => firstOf(route.handle(...args)) });
    }
  }

  get handler(): MethodHandler {
    return { kind: 'stream', isLongLived: true, open: (call) => this.#open(call) };
  }

  /** Asks all clients to leave. They are served until they do, or until the server closes their connections. */
  stop(): void {
    this.#node = { ...this.#node, isStopping: true };
    for (const stream of this.#streams) stream.sendNodeStatus();
  }

  #open(call: ServerCall): PipelineStream {
    const { clock, guard, relay } = this.#deps;
    const calls = this.#calls;
    const relaying = relay && { relay, calls, clock };
    const stream = new PipelineStream(call, {
      clock,
      isAuthenticated: (head) => guard.isAuthenticated(head),
      toFailure: (error) => calls.describeFailure(error),
      toCallFailure: (error) => calls.toFailure(error),
      load: this.#load,
      partyOf: (head) => this.#partyOf(head),
      meters: calls.meters,
      node: () => this.#describeNodeTo(call.head),
      isRelayed: (head) => {
        if (relay?.routing.isNeeded !== true) return false;
        const database = this.#partyOf(head)?.database;
        return database === undefined || !relay.isHere(database);
      },
      run: (caller, request, isRelayed) => {
        const route = this.#routes.get(request.method);
        invariant(route !== undefined, 'every pipelined method has a handler');
        if (relaying?.relay.routing.isNeeded !== true)
          return calls.run(route, caller, request.timeoutMs, request.bytes);
        return (isRelayed ? relayPipelined : runOrRelay)(route, caller, request, relaying);
      },
      onClosed: () => this.#streams.delete(stream),
    });
    this.#streams.add(stream);
    return stream;
  }

  #partyOf(head: CallHead): Party | undefined {
    try {
      return this.#deps.guard.admit(head, 'data');
    } catch (error) {
      // Each request reports its own refusal.
      if (error instanceof KvorumError) return undefined;
      throw error;
    }
  }

  #describeNodeTo(head: CallHead): PipelineNode {
    const node = this.#describeNode();
    const routing = this.#deps.relay?.routing;
    const database = routing?.isNeeded === true ? this.#partyOf(head)?.database : undefined;
    if (database === undefined || routing?.locate(database).kind !== 'elsewhere') return node;
    if (this.#relaying?.base !== node)
      this.#relaying = { base: node, node: { ...node, isRelaying: true } };
    return this.#relaying.node;
  }

  #describeNode(): PipelineNode {
    const leader = this.#deps.gateway.leaderAddress ?? '';
    if (leader !== this.#node.leader) {
      const { nodeId, leaderId, term } = this.#deps.gateway.status();
      this.#node = { ...this.#node, leader, term, isLeader: leaderId === nodeId };
    }
    return this.#node;
  }
}

/** Returns the first message of a list, whose cursor leads to the next page. */
async function firstOf(messages: Stream): Promise<object> {
  try {
    const first = await messages.next();
    invariant(first.done !== true, 'a list has at least one message');
    return isLast(first.value) ? first.value.last : first.value;
  } finally {
    await messages.return();
  }
}
