/** A route maps a URL to a method of api/methods.ts. The router and the OpenAPI document read the same routes. */
import { kvMethods, limits } from '../../api/index.ts';
import type { Method } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import type { HttpHead } from '../http/http-port.ts';
import type { Failure } from './failure.ts';
import * as input from './inputs.ts';
import type { Input, Inputs } from './inputs.ts';
import type { Output } from './outputs.ts';

const commonQuery = {
  database: input.optional(input.text),
  timeout: input.optional(input.milliseconds(10, limits.deadlineMsMax)),
};
export type CommonQuery = {
  readonly database: string | undefined;
  readonly timeout: number | undefined;
};

/** Without `data`, it reports progress. */
export type Event<Data> = { readonly id: Uint8Array; readonly data?: Data };

type Definition<Query, Body, Request, Response, Result> = {
  readonly verb: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** One segment beneath `jsonRoot`. */
  readonly path: string;
  readonly summary: string;
  readonly method: Method<Request, Response>;
  readonly query: Inputs<Query>;
  /** The parameter that may be written as the rest of the path instead. */
  readonly rest?: string;
  readonly body?: Input<Body>;
  /** Supports If-Match and If-None-Match. */
  readonly isConditional?: true;
  /** The longest time for which it waits by design, which extends its default deadline. */
  readonly waitMsMax?: number;
  readonly request: (
    query: NoInfer<Query>,
    body: NoInfer<Body>,
    head: HttpHead,
  ) => NoInfer<Request>;
  readonly output: Output<Result>;
  readonly etag?: (response: NoInfer<Response>) => Uint8Array | undefined;
} & NoInfer<
  | {
      readonly result: (response: Response, head: HttpHead) => Result | Failure;
      readonly events?: undefined;
    }
  | {
      readonly result?: undefined;
      /** Called once for each stream. */
      readonly events: (
        head: HttpHead,
        clock: Clock,
        query: Query,
      ) => (response: Response) => readonly Event<Result>[] | Failure;
    }
>;

/** The types of its parts are checked by `route`, and then forgotten. */
export type Route = Definition<CommonQuery, unknown, object, unknown, unknown>;

export function route<Query, Body, Request, Response, Result>(
  definition: Definition<Query, Body, Request, Response, Result>,
): Route;
export function route(definition: { readonly query: object }): object {
  return { ...definition, query: { ...definition.query, ...commonQuery } };
}

export function takesIdempotencyKey({ method }: Route): boolean {
  return method.path === kvMethods.Atomic.path;
}

export function isRead({ verb, method }: Route): boolean {
  return (
    verb === 'GET' || method.path === kvMethods.Get.path || method.path === kvMethods.Validate.path
  );
}
