/** `KV.Pipeline`: routes each stream's requests to the KV service, and reports this node's status to the clients. */
import type { MonotonicMs } from '../../base/brand.ts';
import type { CallAccess, Gateway } from '../../service/index.ts';
import type { MethodHandler, ServerCall } from '../../net/index.ts';
import type { UnaryResponse, KvService } from './kv-service.ts';
import type { PipelinedMethod, PipelineNode } from '../codec/pipeline-codec.ts';
import type { RequestMeter } from '../request-meter.ts';
import { PipelineStream, type PipelineStreamDeps } from './pipeline-stream.ts';

type Handle = (request: Uint8Array, deadline: MonotonicMs, access: CallAccess) => UnaryResponse;

type Admit = (
  call: Pick<ServerCall, 'head' | 'timeoutMs'>,
  request: Uint8Array,
  handle: Handle,
) => UnaryResponse;

export type PipelineServiceDeps = Pick<
  PipelineStreamDeps,
  'clock' | 'isAuthenticated' | 'toFailure' | 'toCallFailure'
> & {
  readonly gateway: Pick<Gateway, 'leaderAddress' | 'status'>;
  readonly kv: KvService;
  readonly meters: RequestMeter['operations'];
  /** Authorizes and runs a request like a new call with these headers and this timeout. */
  readonly admit: Admit;
  /** The same for a get or a list. */
  readonly admitRead: Admit;
};

export class PipelineService {
  readonly #deps: PipelineServiceDeps;
  readonly #handles: Readonly<Record<Exclude<PipelinedMethod, 'atomic'>, Handle>>;
  readonly #meters: PipelineStreamDeps['meters'];
  readonly #streams = new Set<PipelineStream>();
  readonly #load = { requestCount: 0 };
  #node: PipelineNode = { isLeader: false, leader: '', term: 0, isStopping: false };

  constructor(deps: PipelineServiceDeps) {
    this.#deps = deps;
    const { kv } = deps;
    const { get, atomic, list, session } = deps.meters;
    this.#meters = { get, atomic, list, openSession: session, closeSession: session };
    this.#handles = {
      get: kv.get.bind(kv),
      list: kv.listPage.bind(kv),
      openSession: kv.openSession.bind(kv),
      closeSession: kv.closeSession.bind(kv),
    };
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
    const { clock, isAuthenticated, toFailure, toCallFailure, admit, admitRead, kv } = this.#deps;
    const atomic: Handle = (request, deadline, access) =>
      kv.atomic(request, deadline, access, call);
    const stream = new PipelineStream(call, {
      clock,
      isAuthenticated,
      toFailure,
      toCallFailure,
      load: this.#load,
      meters: this.#meters,
      node: () => this.#describeNode(),
      run: ({ head }, { method, timeoutMs, bytes }) =>
        method === 'get' || method === 'list'
          ? admitRead({ head, timeoutMs }, bytes, this.#handles[method])
          : admit({ head, timeoutMs }, bytes, method === 'atomic' ? atomic : this.#handles[method]),
      onClosed: () => this.#streams.delete(stream),
    });
    this.#streams.add(stream);
    return stream;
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
