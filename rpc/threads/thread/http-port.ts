/** The HTTP port in a client thread. The thread converts JSON itself, and passes other requests on whole. */
import { OverloadedError } from '../../../api/index.ts';
import { isReportable } from '../../../api/wire/index.ts';
import type { Party } from '../../../base/fair-share.ts';
import { invariant } from '../../../base/invariant.ts';
import { nextTick } from '../../../base/system.ts';
import type { CallFailure, LoadLedger, ResponseHead } from '../../../net/index.ts';
import { withCors } from '../../http/cors.ts';
import type { ProbedHealth } from '../../http/health.ts';
import { isResponse, textResponse } from '../../http/http-port.ts';
import type {
  HttpAdmission,
  HttpHead,
  HttpRequest,
  HttpResponse,
  HttpRoutes,
} from '../../http/http-port.ts';
import { headerNames } from '../../http/serve-exchange.ts';
import { HttpServer } from '../../http/server.ts';
import { explainRefusal, JsonApi } from '../../json/json-api.ts';
import { Slicer } from '../../json/slicer.ts';
import { tokenOf } from '../../json/request.ts';
import { dataPath, isJsonCall } from '../../kvconnect/paths.ts';
import { releasing } from '../../kvconnect/releasing.ts';
import { PulledCall } from '../../relay/pulled-call.ts';
import { codeOf } from '../../request-meter.ts';
import { PortQuotas } from '../port-quotas.ts';
import type { PortSetup, RequestHead } from '../protocol.ts';
import { Admissions } from './admissions.ts';
import type { PortDeps } from './grpc-port.ts';
import { failureOf } from './passed-calls.ts';

type Answer = { readonly admission: HttpAdmission; readonly owner: Party | undefined };

/** For the draining of an unready node. A probe asks the main thread itself. */
const healthCheckMs = 500;
const noHead = { authorization: undefined, database: undefined };
const cancelled = textResponse(503, 'The request was cancelled.');

export async function openHttpPort(
  { address, tls, bounds, methods, corsOrigins }: Extract<PortSetup, { port: 'http' }>,
  { link, calls, clock, gate, ledger }: PortDeps,
  jsonLedger: LoadLedger,
): Promise<HttpServer> {
  let health: ProbedHealth = await link.ask('health');
  const checkHealth = async (): Promise<void> => {
    health = await link.ask('health');
    clock.after(healthCheckMs, () => void checkHealth());
  };
  void checkHealth();

  const admissions = new Admissions<Answer>(clock, {
    admission: 'unauthenticated',
    owner: undefined,
  });
  const asking = (head: HttpHead) => async (): Promise<Answer> => {
    const answer = await link.ask('admitRequest', requestHeadOf(head));
    const { admission } = answer;
    health = answer.health;
    const isParty = typeof admission === 'object' && !isResponse(admission);
    return { admission, owner: isParty ? admission : undefined };
  };
  const admit = (head: HttpHead): HttpAdmission => {
    const admission = admissions.of(head.identity)?.admission ?? 'unauthenticated';
    // The token may reach the node while the request lasts.
    if (admission === 'unauthenticated') admissions.of(head.identity, asking(head));
    return admission;
  };

  const quotas = new PortQuotas(bounds, ledger);
  const passing = (kind: 'http' | 'dropped') => (request: HttpRequest) => {
    const call = new PassedRequest(request);
    const head = requestHeadOf(request);
    const onDraining = calls.passRequest(call, { kind, path: '', quotas }, head, request.body);
    return call.response(onDraining);
  };
  const pass = passing('http');
  const json = new JsonApi({
    clock,
    access: {
      authorize: ({ identity }) =>
        (identity && admissions.of(identity)?.owner) ?? { database: 0, user: undefined },
    },
    services: {
      handlers: calls.handlersOf(methods, { kind: 'json', quotas }),
      calls: { toFailure },
      jsonSlicer: new Slicer(clock, jsonLedger),
    },
    requests: {
      operations: {
        unknown: { reject: (error) => link.send({ kind: 'rejected', code: codeOf(error) }) },
      },
    },
  });
  const routes: HttpRoutes = {
    admit,
    // Only the main thread can say what is wrong with a token.
    handler: (request) =>
      isJsonCall(request) && admissions.of(request.identity)?.owner !== undefined
        ? json.handle(request)
        : pass(request),
    onBodyDropped: passing('dropped'),
    explain: explainRefusal,
  };
  return await HttpServer.open(
    { address, tls, bounds },
    {
      ...withCors(routes, corsOrigins),
      prepare: (head) => admissions.prepare(head.identity, keyOf(head), asking(head)),
      health: () => health,
      onDraining: () => undefined,
      onBug,
      clock,
      gate,
      ledger,
    },
  );
}

/** What decides the owner of a request for data. Other requests, such as probes, have no key. */
function keyOf(head: HttpHead): string | undefined {
  const { path, header } = head;
  if (isJsonCall(head)) return `json ${tokenOf(head)}`;
  if (!path.startsWith(`${dataPath}/`)) return undefined;
  return `${header('x-denokv-database-id')}\n${header('authorization')}`;
}

function requestHeadOf({ method, path, query, header }: HttpHead): RequestHead {
  const fields = new Map<string, string>();
  for (const name of headerNames) {
    const value = header(name);
    if (value !== undefined) fields.set(name, value);
  }
  return { method, target: query === undefined ? path : `${path}?${query}`, fields };
}

function toFailure(error: unknown): CallFailure {
  if (!isReportable(error)) onBug(error);
  return failureOf(error);
}

/** Ends the thread. */
function onBug(error: unknown): void {
  nextTick(() => {
    throw error;
  });
}

class PassedRequest extends PulledCall {
  responseHead: ResponseHead | undefined = undefined;

  constructor(request: HttpRequest) {
    super(noHead, undefined, request.remoteAddress);
    this.client = request;
    // It is not closed, because the request must count against its quota until the main thread has ended it.
    request.onAbort = () => this.cancel();
  }

  async response(onDraining: () => void): Promise<HttpResponse> {
    const first = await this.take();
    if (first === undefined) return cancelled;
    invariant(this.responseHead !== undefined, 'a response begins with its head');
    if (first.onSent === undefined) return { ...this.responseHead, body: first.bytes };
    first.onSent();
    const body = releasing(this.#chunks(), () => this.close());
    return { ...this.responseHead, body, onDraining };
  }

  async *#chunks(): AsyncGenerator<Uint8Array, void, undefined> {
    for (let next = await this.take(); next !== undefined; next = await this.take()) {
      yield next.bytes;
      next.onSent?.();
    }
    // Aborts the response.
    if (this.failure !== undefined) throw new OverloadedError(this.failure.message);
  }
}
