/**
 * Makes spans with the application's OpenTelemetry. Every copy of `@opentelemetry/api` 1.x, and Deno, registers its
 * provider under one global symbol. We read that: a copy of our own would ignore the provider of any older copy.
 */
import { KvorumError } from '../../base/errors.ts';
import { isError } from '../../base/realms.ts';
import { KvorumCallError } from '../core/errors.ts';
import { endpointOf } from '../transport/web-session.ts';

type Attributes = Readonly<Record<string, string | number | boolean>>;

/** These types have only what version 1.0 of the API has. */
type Span = {
  setAttributes(attributes: Attributes): void;
  setStatus(status: { code: number }): void;
  end(): void;
};
type SpanOptions = { kind: number; attributes: Attributes; root?: boolean };
type Tracer = {
  startActiveSpan<T>(
    name: string,
    options: SpanOptions,
    context: unknown,
    run: (span: Span) => T,
  ): T;
};
type Provider = { getTracer(name: string): Tracer };
type Registry = { readonly trace?: Provider; readonly context?: { active(): unknown } };

const registry = Symbol.for('opentelemetry.js.api.1');
const globals: object & { readonly [registry]?: Registry } = globalThis;
const spanKinds = { client: 2, consumer: 4 };
const errorStatus = 2;
const tracers = new WeakMap<Provider, Tracer>();

export function isTracing(): boolean {
  return globals[registry]?.trace !== undefined;
}

export function activeContext(): unknown {
  return globals[registry]?.context?.active();
}

/** The spans of one open database. */
export class Spans {
  readonly #attributes: Attributes;
  readonly #suffix: string;

  /** An embedded database has no endpoint. */
  constructor(endpoint: string | undefined, database: string | undefined) {
    const server = endpoint === undefined ? undefined : serverOf(endpoint);
    this.#attributes = {
      'db.system.name': 'kvorum',
      ...(database && { 'db.namespace': database }),
      ...(server && { 'server.address': server.address, 'server.port': server.port }),
    };
    const target = database || server?.authority;
    this.#suffix = target === undefined ? '' : ` ${target}`;
  }

  /** Runs `work` in a child of the active span. */
  call<T>(operation: string, work: () => Promise<T>): Promise<T> {
    const attributes = { 'db.operation.name': operation, ...this.#attributes };
    return inSpan(operation + this.#suffix, { kind: spanKinds.client, attributes }, work);
  }
}

/** Runs a queue handler in a new trace. The active context is that of whichever call opened the connection. */
export function inDeliverySpan<T>(
  topic: string,
  context: unknown,
  work: () => Promise<T>,
): Promise<T> {
  const attributes = {
    'messaging.system': 'kvorum',
    'messaging.operation.name': 'process',
    'messaging.operation.type': 'process',
    ...(topic && { 'messaging.destination.name': topic }),
  };
  const options = { kind: spanKinds.consumer, attributes, root: true };
  return inSpan(`process ${topic}`.trim(), options, work, context);
}

/** `work` runs exactly once and keeps its outcome, even if the application's sampler or span processor throws. */
function inSpan<T>(
  name: string,
  options: SpanOptions,
  work: () => Promise<T>,
  context = activeContext(),
): Promise<T> {
  const started: { span?: Span } = {};
  try {
    const result = findTracer()?.startActiveSpan(name, options, context, (span) => {
      started.span = span;
      // A new promise, so that a rejection that the program ignores is still reported as unhandled.
      return work().then(
        (value) => {
          end(span);
          return value;
        },
        (error: unknown) => {
          end(span, { error });
          throw error;
        },
      );
    });
    if (result) return result;
  } catch (error) {
    if (started.span) {
      end(started.span, { error });
      throw error;
    }
  }
  return work();
}

function findTracer(): Tracer | undefined {
  const provider = globals[registry]?.trace;
  if (provider === undefined) return undefined;
  if (!tracers.has(provider)) tracers.set(provider, provider.getTracer('kvorum'));
  return tracers.get(provider);
}

function end(span: Span, failure?: { readonly error: unknown }): void {
  try {
    if (failure) {
      span.setStatus({ code: errorStatus });
      span.setAttributes(describeError(failure.error));
    }
    span.end();
  } catch {
    // A write that was applied must not seem to have failed.
  }
}

/** Leaves out the message and the stack, which may quote a key or a value. */
function describeError(error: unknown): Attributes {
  if (error instanceof KvorumCallError)
    return { 'error.type': error.code, 'db.response.status_code': error.code };
  if (error instanceof KvorumError) return { 'error.type': error.code };
  return { 'error.type': isError(error) ? error.name : '_OTHER' };
}

function serverOf(
  endpoint: string,
): { address: string; port: number; authority: string } | undefined {
  const text = endpoint.includes('://') ? endpoint : `http://${endpoint}`;
  if (!URL.canParse(text)) return undefined;
  const url = new URL(text);
  const { host, port } = endpointOf(url);
  return { address: host, port, authority: `${url.hostname}:${port}` };
}
