/** Lists what a JSON Schema or an OpenAPI document declares. */
type Schema = {
  readonly $ref?: string;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
};
type Body = { readonly content?: Readonly<Record<string, { readonly schema: Schema }>> };
type Operation = {
  readonly operationId: string;
  readonly parameters: readonly { name?: string; $ref?: string; schema?: Schema }[];
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
};
type Document = {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
};

export function* listSchema(path: string, schema: Schema = {}): Iterable<string> {
  const { $ref, properties = {}, items, oneOf = [], anyOf = [], allOf = [] } = schema;
  yield path;
  if ($ref !== undefined) yield `${path} is ${$ref.split('/').at(-1)}`;
  for (const value of schema.enum ?? []) yield `${path} = ${JSON.stringify(value)}`;
  for (const [name, field] of Object.entries(properties))
    yield* listSchema(`${path}.${name}`, field);
  for (const variant of [...oneOf, ...anyOf, ...allOf]) yield* listSchema(path, variant);
  if (items !== undefined) yield* listSchema(`${path}[]`, items);
}

/** The names of operations and schemas count, because generated clients use them. */
export function* listJsonApi(document: string): Iterable<string> {
  const { paths, components } = JSON.parse(document) as Document;
  for (const [name, schema] of Object.entries(components.schemas)) yield* listSchema(name, schema);
  for (const [path, operations] of Object.entries(paths)) {
    for (const [verb, operation] of Object.entries(operations)) {
      const route = `${verb.toUpperCase()} ${path}`;
      yield `${route} is ${operation.operationId}`;
      for (const { name, $ref, schema } of operation.parameters)
        yield* listSchema(`${route} parameter ${name ?? $ref?.split('/').at(-1)}`, schema);
      const bodies = { request: operation.requestBody, response: operation.responses['200'] };
      for (const [side, body] of Object.entries(bodies))
        for (const { schema } of Object.values(body?.content ?? {}))
          yield* listSchema(`${route} ${side}`, schema);
    }
  }
}
