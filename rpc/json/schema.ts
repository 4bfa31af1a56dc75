/** JSON Schema, in the dialect of OpenAPI 3.0. */

export type Schema = Readonly<Record<string, unknown>>;

const positions = { type: 'array', items: { type: 'integer' } };

/** The document refers to these by name. */
export const schemas = {
  Key: {
    type: 'string',
    description:
      'Parts separated by /: strings with %XX escapes, #42, 42n, :true, 0xff. A request may have a JSON array instead.',
    example: 'users/ada',
  },
  Value: {
    description:
      'Any JSON. Other types are tagged, such as {"$bigint":"5"}, {"$u64":"5"}, {"$bytes":"ff00"} or {"$date":"2026-01-01T00:00:00Z"}.',
  },
  Where: {
    type: 'object',
    additionalProperties: true,
    description:
      'The value that each field must equal: a string, number, boolean, tagged bigint, date or bytes, or null for null or absent.',
    example: { status: 'open' },
  },
  Failure: {
    type: 'object',
    required: ['error'],
    properties: {
      error: {
        type: 'object',
        required: ['code', 'message', 'outcome', 'retryable'],
        properties: {
          code: { type: 'string' },
          message: { type: 'string' },
          outcome: { type: 'string', enum: ['not-applied', 'unknown'] },
          retryable: { type: 'boolean' },
          reason: { type: 'string' },
          index: { type: 'string' },
          failedChecks: positions,
          failedAcknowledge: positions,
          outOfBounds: positions,
          oldestMs: { type: 'integer', format: 'int64' },
        },
      },
    },
  },
} satisfies Record<string, Schema>;

export function objectSchema(
  fields: Readonly<Record<string, { readonly schema: Schema; readonly isOptional?: true }>>,
): Schema {
  const entries = Object.entries(fields);
  const required = entries.flatMap(([name, { isOptional }]) => (isOptional ? [] : [name]));
  const properties = Object.fromEntries(entries.map(([name, { schema }]) => [name, schema]));
  return { type: 'object', properties, ...(required.length > 0 && { required }) };
}
