/** Lets tests call validators and services with encoded messages, through the server's own decoding. */
import { decodeRequest, encodeResponse } from '../../../rpc/codec/messages.ts';
import { invoke, routesOf } from '../../../rpc/grpc/routes.ts';
import type { Caller, Stream } from '../../../rpc/grpc/routes.ts';
import { isLast } from '../../../rpc/grpc/stream-writer.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import { defaultAccess } from '../../../service/index.ts';
import type { Grant } from '../../../service/index.ts';

export function fromBytes<Request, Rest extends unknown[], Result>(
  method: Parameters<typeof decodeRequest<Request>>[0],
  validate: (request: Request, ...rest: Rest) => Result,
): (bytes: Uint8Array, ...rest: Rest) => Result {
  return (bytes, ...rest) => validate(decodeRequest(method, bytes), ...rest);
}

type Encoded<Result> = Result extends { run(...args: never[]): infer Ran }
  ? Encoded<Ran>
  : Result extends Stream
    ? Stream<Uint8Array>
    : Result extends Promise<unknown>
      ? Promise<Uint8Array>
      : Uint8Array;

export type OverBytes<Service> = {
  readonly [Name in keyof Service]: Service[Name] extends (...args: never[]) => infer Result
    ? (bytes: Uint8Array, deadline?: MonotonicMs, access?: Grant) => Encoded<Result>
    : never;
};

const caller: Caller = { head: { authorization: undefined, database: undefined } };

/** Returns the unary and streaming handlers of a service. */
export function overBytes<Service extends object>(service: Service): OverBytes<Service> {
  const handlers: Record<string, unknown> = {};
  for (const [path, route] of routesOf([service])) {
    if (route.streams === 'both' || (route.streams === 'responses' && route.isLongLived)) continue;
    const name = path.replace(/.*\/(.)/, (_, first: string) => first.toLowerCase());
    const encode = (response: object) => encodeResponse(route, response);
    handlers[name] = (bytes: Uint8Array, deadline = asMonotonicMs(0), access = defaultAccess) => {
      if (route.streams === 'none') {
        const response = invoke(route, bytes, deadline, access, caller);
        return response instanceof Promise ? response.then(encode) : encode(response);
      }
      return (async function* () {
        for await (const message of invoke(route, bytes, deadline, access, caller))
          yield isLast(message) ? message : encode(message);
      })();
    };
  }
  return handlers as OverBytes<Service>;
}
