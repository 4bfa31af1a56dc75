/** The OpenAPI document of the routes. It is version 3.0, which more generators read than 3.1. */
import { jsonRoot } from '../kvconnect/paths.ts';
import type { Input } from './inputs.ts';
import { takesIdempotencyKey, type Route } from './route.ts';
import { routes } from './routes/table.ts';
import { schemas, type Schema } from './schema.ts';

const text = { type: 'string' };
const headers = {
  'If-Match': 'The versionstamp that the entry must have, or * if it must exist. Otherwise: 412.',
  'If-None-Match':
    'In a write, * if the entry must be absent. In a read, a versionstamp for which to get 304.',
  'Idempotency-Key':
    'Unique to this write. A repeat within a day applies nothing, and gets the first result.',
  'Last-Event-ID': 'The id of the last event received, to resume on any node.',
};

export function describeApi(): string {
  const paths: Record<string, Record<string, object>> = {};
  for (const [operationId, route] of Object.entries(routes)) {
    (paths[`${jsonRoot}/${route.path}`] ??= {})[route.verb.toLowerCase()] = {
      operationId,
      ...describeRoute(route),
    };
  }
  const document = {
    openapi: '3.0.3',
    info: { title: 'Kvorum JSON API', version: '1.0.0' },
    // Relative to this document, so that it keeps the path prefix of a proxy.
    servers: [{ url: '../..' }],
    security: [{ token: [] }],
    paths,
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      schemas: structuredClone(schemas),
      parameters: Object.fromEntries(
        Object.entries(headers).map(([name, description]) => [
          name,
          { name, in: 'header', description, schema: text },
        ]),
      ),
      responses: {
        Failure: {
          description: 'A write may have been applied only if the outcome is unknown.',
          content: json(schemas.Failure),
        },
      },
    },
  };
  const references = new Map<unknown, object>(
    Object.entries(schemas).map(([name, schema]) => [
      schema,
      { $ref: `#/components/schemas/${name}` },
    ]),
  );
  return JSON.stringify(document, (_, value: unknown) => references.get(value) ?? value);
}

function describeRoute(route: Route): object {
  const { summary, rest, body, events, output } = route;
  const query = Object.entries<Input<unknown>>(route.query).map(
    ([name, { schema, isOptional }]) => ({
      name,
      in: 'query',
      required: isOptional ? undefined : true,
      description: name === rest ? 'May instead be the rest of the path.' : undefined,
      schema,
    }),
  );
  const headerNames = [
    ...(route.isConditional ? ['If-Match', 'If-None-Match'] : []),
    ...(takesIdempotencyKey(route) ? ['Idempotency-Key'] : []),
    ...(events ? ['Last-Event-ID'] : []),
  ];
  const success = events
    ? {
        description:
          'Server-sent events. This is the data of the unnamed ones; an event named failure ends the stream.',
        content: { 'text/event-stream': { schema: output.schema } },
      }
    : {
        description: 'Success.',
        headers: route.etag && { ETag: { schema: text } },
        content: json(output.schema),
      };
  return {
    summary,
    parameters: [
      ...query,
      ...headerNames.map((name) => ({ $ref: `#/components/parameters/${name}` })),
    ],
    requestBody: body && { required: !body.isOptional, content: json(body.schema) },
    responses: {
      200: success,
      304:
        route.isConditional && route.verb === 'GET' ? { description: 'Not modified.' } : undefined,
      '4XX': { $ref: '#/components/responses/Failure' },
      '5XX': { $ref: '#/components/responses/Failure' },
    },
  };
}

function json(schema: Schema): object {
  return { 'application/json': { schema } };
}
