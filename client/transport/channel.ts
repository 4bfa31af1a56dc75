/**
 * gRPC calls to one endpoint. Unary KV calls share a pipelined stream, or fall back to separate calls if a starting node
 * or a proxy refuses that stream. `call-failures.ts` determines the outcome of a failed call.
 */
import { kvMethods } from '../../api/methods.ts';
import { asMonotonicMs } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { ClientConnection, ConnectError, Field, TlsTrust } from '../../net/index.ts';
import {
  cancelledError,
  deadlineError,
  isUnknownMethod,
  toCallError,
} from '../core/call-failures.ts';
import { afterSilence, type LinkPace } from '../core/link-pace.ts';
import type { TokenSource } from '../core/token-source.ts';
import type { ClusterPin } from './cluster-pin.ts';
import { Link, type Dial } from './link.ts';
import { statusPaths } from './old-nodes.ts';
import { pipelineTagOf } from './pipeline-codec.ts';
import { Pipeline, PipelineUnsupportedError } from './pipeline.ts';
import type { KvorumCallError } from '../core/errors.ts';
import { ResponseStream, SingleResponse, type ResponseReader } from './response-stream.ts';
import { isWebEndpoint } from './web-connection.ts';
import type {
  BidiStream,
  CallTiming,
  ClientChannel,
  NodeState,
  StreamReadOptions,
} from '../core/transport.ts';

export type CallerClaims = {
  /** Must be a valid HTTP header value. */
  readonly token?: string | undefined;
  /** Default: the token's database, or else the default database. */
  readonly database?: string | undefined;
};

export type ChannelOptions = CallerClaims & {
  readonly tls?: TlsTrust | undefined;
  /** If true, the channel does not keep the process alive, even with calls in flight. */
  readonly isBackground?: boolean;
};

type ConnectionState = {
  readonly connection: ClientConnection;
  pipeline: Pipeline | undefined;
  /** A stream has one set of headers, so a renewed token needs a new pipeline. */
  pipelineToken?: string | undefined;
  /** The pipeline was refused, or the calls are gRPC-Web. */
  lacksPipeline: boolean;
  /** The node gets only calls of `statusPaths`. */
  readonly isTooOld: boolean;
};

export class Channel implements ClientChannel {
  readonly endpoint: string;
  readonly isInProcess: boolean;
  readonly openBidi: ClientChannel['openBidi'];
  readonly #link: Link;
  readonly #clock: Clock;
  readonly #pin: ClusterPin | undefined;
  readonly #tokens: TokenSource | undefined;
  #state: ConnectionState | undefined;
  #nodeState: NodeState | undefined;

  constructor(
    endpoint: string,
    options: ChannelOptions,
    {
      clock,
      dial,
      pin,
      tokens,
    }: {
      readonly clock: Clock;
      /** Connects to an embedded node. Default: dials `endpoint` over the network. */
      readonly dial?: Dial;
      /** Without a pin, any server at `endpoint` receives the token and the calls. */
      readonly pin?: ClusterPin;
      /** For the calls that bring no token, such as probes. */
      readonly tokens?: TokenSource | undefined;
    },
  ) {
    this.endpoint = endpoint;
    this.openBidi = isWebEndpoint(endpoint) ? undefined : this.#openBidi.bind(this);
    this.isInProcess = dial !== undefined;
    this.#clock = clock;
    this.#pin = pin;
    this.#tokens = tokens;
    const { tls, isBackground } = options;
    this.#link = new Link(
      endpoint,
      { fields: headersOf(options), tls, isBackground, dial, pin },
      clock,
    );
  }

  get pace(): LinkPace {
    return this.#link.pace;
  }

  get nodeState(): NodeState | undefined {
    return this.#nodeState;
  }

  get isConnected(): boolean {
    return this.#link.connection !== undefined;
  }

  get connectError(): ConnectError | undefined {
    return this.#link.connectError;
  }

  async connect(deadline: number): Promise<boolean> {
    return await this.#link.connect(Math.max(0, deadline - this.#clock.wall()));
  }

  abandonDial(): void {
    this.#link.abandonDial();
  }

  unary(path: string, request: Uint8Array, timing: CallTiming): Promise<Uint8Array> {
    const tag = pipelineTagOf(path);
    const state = this.#currentState();
    if (tag === undefined || state === undefined || state.lacksPipeline) {
      return this.#unpipelined(path, request, timing);
    }
    const { signal, graceMsMax, token = this.#tokens?.latest } = timing;
    const timeoutMs = timing.deadline - this.#clock.wall();
    const deadline = asMonotonicMs(this.#clock.monotonic() + timeoutMs);
    const pipeline = this.#pipelineOn(state, token);
    const response = pipeline.send({ tag, bytes: request, deadline, signal, graceMsMax });
    if (pipeline.hasResponded) return response;
    return response.catch(async (error: unknown) => {
      if (!(error instanceof PipelineUnsupportedError)) throw error;
      state.lacksPipeline = true;
      const { message, cause } = error;
      // A proxy may have passed the write on.
      if (path === kvMethods.Atomic.path && !isUnknownMethod(cause))
        throw toCallError(
          { kind: 'unknown', reason: 'lost', message: `the pipeline was refused: ${message}` },
          this.endpoint,
        );
      return await this.#unpipelined(path, request, timing);
    });
  }

  /** Yields the response messages, with backpressure. */
  async *stream(
    path: string,
    request: Uint8Array,
    options: CallTiming & StreamReadOptions,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const messages = new ResponseStream(this.endpoint, options.isNewest);
    yield* readAll(messages, this.#start(path, request, options, messages));
  }

  /** Starts a call of its own, or throws. Returns the function that ends the call. */
  #start(
    path: string,
    request: Uint8Array,
    { deadline, signal, graceMsMax = 0, mayBeSlow, token }: CallTiming,
    response: ResponseReader,
  ): () => void {
    const { endpoint, pace } = this;
    const state = this.#currentState();
    const timeoutMs = deadline - this.#clock.wall();
    if (signal?.aborted === true) throw cancelledError(endpoint, false);
    if (timeoutMs <= 0) throw deadlineError(endpoint, false);
    if (state === undefined || !this.#mayCall(state, path)) throw this.#unsentError();
    const fields = headersOf({ token: token ?? this.#tokens?.latest });
    const call = state.connection.stream(path, response, { timeoutMs, fields });
    response.attach(call);
    call.end(request);
    this.#keepAlive(state);
    const onAbort = (): void => response.fail(cancelledError(endpoint, true));
    signal?.addEventListener('abort', onAbort, { once: true });
    let timer: Timer | undefined;
    if (timeoutMs < Infinity) {
      const expire = (): void => response.fail(deadlineError(endpoint, true));
      timer = afterSilence({ clock: this.#clock, pace }, timeoutMs, expire, () => graceMsMax);
    }
    const isHidden = mayBeSlow === true && isWebEndpoint(endpoint);
    const endUpload = isHidden ? pace.assumeUpload(request.length) : undefined;
    return () => {
      signal?.removeEventListener('abort', onAbort);
      timer?.cancel();
      endUpload?.(response.hasMessage === true);
      call.cancel('the caller cancelled the stream');
    };
  }

  #openBidi(path: string, signal: AbortSignal, token?: string): BidiStream {
    const { endpoint } = this;
    const state = this.#currentState();
    const response = new ResponseStream(endpoint);
    const connection = state && this.#mayCall(state, path) ? state.connection : undefined;
    const call = connection?.stream(path, response, { fields: headersOf({ token }) });
    if (state === undefined || call === undefined) response.fail(this.#unsentError());
    else {
      response.attach(call);
      this.#keepAlive(state);
    }
    const onAbort = (): void => response.fail(cancelledError(endpoint, true));
    signal.addEventListener('abort', onAbort, { once: true });
    if (signal.aborted) onAbort();
    const onExit = (): void => {
      signal.removeEventListener('abort', onAbort);
      call?.cancel('the caller cancelled the stream');
    };
    return {
      messages: readAll(response, onExit),
      send: (message) => call?.write(message, () => undefined),
    };
  }

  close(): void {
    this.#link.close();
  }

  /** Makes a call outside the pipeline. For a list, returns only the first message, as the pipeline does. */
  async #unpipelined(path: string, request: Uint8Array, timing: CallTiming): Promise<Uint8Array> {
    const response = new SingleResponse(this.endpoint, path !== kvMethods.List.path);
    const end = this.#start(path, request, timing, response);
    try {
      return await response.message;
    } finally {
      end();
    }
  }

  #currentState(): ConnectionState | undefined {
    const { connection } = this.#link;
    if (connection === undefined) return undefined;
    if (this.#state?.connection !== connection) {
      // The old pipeline would keep its retired connection open.
      this.#state?.pipeline?.drain();
      const isTooOld = this.#findTooOld() !== undefined;
      const lacksPipeline = isTooOld || isWebEndpoint(this.endpoint);
      this.#state = { connection, pipeline: undefined, lacksPipeline, isTooOld };
    }
    return this.#state;
  }

  #mayCall({ connection, isTooOld }: ConnectionState, path: string): boolean {
    if (!isTooOld || statusPaths.has(path)) return true;
    // The node may only be catching up, so the next attempt asks the node again.
    if (connection.callsInFlight === 0) connection.close();
    return false;
  }

  #findTooOld(): KvorumCallError | undefined {
    return this.#pin?.findTooOld(this.endpoint);
  }

  #unsentError(): KvorumCallError {
    return (
      this.#findTooOld() ??
      toCallError({ kind: 'unsent', message: 'there is no connection' }, this.endpoint)
    );
  }

  #pipelineOn(state: ConnectionState, token: string | undefined): Pipeline {
    if (state.pipeline?.isOpen === true) {
      if (state.pipelineToken === token) return state.pipeline;
      state.pipeline.drain();
    }
    state.pipelineToken = token;
    state.pipeline = new Pipeline(state.connection, this.endpoint, {
      clock: this.#clock,
      pace: this.pace,
      fields: headersOf({ token }),
      onBusy: () => this.#keepAlive(state),
      onNodeState: (nodeState) => {
        this.#nodeState = nodeState;
      },
    });
    return state.pipeline;
  }

  /** Enables keepalive pings while calls are pending. An idle pipeline does not count as a call. */
  #keepAlive(state: ConnectionState): void {
    const { connection } = state;
    this.#link.keepAlive(
      connection,
      () => connection.callsInFlight > (state.pipeline?.isIdle === true ? 1 : 0),
    );
  }
}

async function* readAll(
  response: ResponseStream,
  onExit: () => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    for (;;) {
      const message = await response.next();
      if (message === undefined) return;
      yield message;
    }
  } finally {
    onExit();
  }
}

function headersOf({ token, database }: CallerClaims): readonly Field[] {
  const fields: Field[] = [];
  if (token !== undefined) fields.push(['authorization', `Bearer ${token}`]);
  if (database !== undefined) fields.push(['kvorum-database', database]);
  return fields;
}
