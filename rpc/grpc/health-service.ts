/** The standard gRPC health service, for load balancers. Unknown names are not stored: calls are unauthenticated. */
import type { Clock } from '../../base/clock.ts';
import * as wire from '../../protos/gen/health.ts';
import type { MethodHandler, ServerCall } from '../../net/index.ts';
import { malformedRequest, OpenResponses, unreadResponses } from './open-responses.ts';
import { grpcCodes } from '../../base/error-codes.ts';

const { HealthCheckRequest, HealthCheckResponse, HealthListResponse } = wire;
const ServingStatus = wire.HealthCheckResponseServingStatus;

type Status = wire.HealthCheckResponseServingStatus;

export class HealthService {
  /** By path. */
  readonly handlers: ReadonlyMap<string, MethodHandler>;
  readonly #names: ReadonlySet<string>;
  readonly #clock: Clock;
  readonly #isServing: (name: string) => boolean;
  readonly #watchers = new Map<OpenResponses, { readonly name: string; sent: Status }>();

  constructor(names: readonly string[], isServing: (name: string) => boolean, clock: Clock) {
    this.#names = new Set(names);
    this.#isServing = isServing;
    this.#clock = clock;
    this.handlers = new Map([
      [wire.Health.Check.path, probe((call, name) => this.#check(call, name))],
      [wire.Health.Watch.path, probe((call, name) => this.#watch(call, name))],
      [wire.Health.List.path, probe((call) => this.#list(call))],
    ]);
  }

  /** Notifies the watchers whose status has changed. */
  update(): void {
    for (const name of this.#names) {
      const status = this.#statusOf(name);
      for (const [responses, watcher] of this.#watchers) {
        if (watcher.name !== name || watcher.sent === status) continue;
        watcher.sent = status;
        responses.write(encodeStatus(status));
      }
    }
  }

  #statusOf(name: string): Status {
    return this.#isServing(name) ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
  }

  #check(call: ServerCall, name: string): void {
    if (this.#names.has(name)) respond(call, encodeStatus(this.#statusOf(name)));
    else call.fail({ code: grpcCodes.NOT_FOUND, message: 'there is no such service here' });
  }

  #watch(call: ServerCall, name: string): void {
    const responses = new OpenResponses(call, this.#clock);
    if (!this.#names.has(name)) {
      // The health protocol requires the call to stay open; nothing more is sent.
      responses.write(encodeStatus(ServingStatus.SERVICE_UNKNOWN));
      return;
    }
    const sent = this.#statusOf(name);
    this.#watchers.set(responses, { name, sent });
    responses.onClosed = () => this.#watchers.delete(responses);
    responses.write(encodeStatus(sent));
  }

  #list(call: ServerCall): void {
    const statuses = [...this.#names].map((key) => ({
      key,
      value: { status: this.#statusOf(key) },
    }));
    respond(call, HealthListResponse.encode({ statuses }).finish());
  }
}

/** Passes the requested service name to `handle`; it is empty for `List`. */
function probe(handle: (call: ServerCall, name: string) => void): MethodHandler {
  return {
    kind: 'single',
    isProbe: true,
    handle: (call, request) => {
      let name: string;
      try {
        name = HealthCheckRequest.decode(request).service;
      } catch {
        call.fail(malformedRequest);
        return;
      }
      handle(call, name);
    },
  };
}

function respond(call: ServerCall, message: Uint8Array): void {
  if (!call.tryRespond(message)) call.fail(unreadResponses);
}

function encodeStatus(status: Status): Uint8Array {
  return HealthCheckResponse.encode({ status }).finish();
}
