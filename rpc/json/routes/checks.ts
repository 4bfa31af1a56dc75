/** The checks of a commit, and the route that only evaluates them. */
import { kvMethods, limits } from '../../../api/index.ts';
import type * as wire from '../../../protos/gen/kv.ts';
import * as input from '../inputs.ts';
import * as output from '../outputs.ts';
import { route } from '../route.ts';
import { cursorOf, paging, prefixOf, selector } from './reads.ts';

/** Takes an entry as a list returned it. */
const entry = input.object({
  key: input.key,
  versionstamp: input.versionstamp,
  value: input.ignored,
  expireAt: input.ignored,
  primaryKey: input.ignored,
});

const range = {
  ...selector,
  ...paging,
  lastKey: input.optional(input.key),
  entries: input.list(entry, limits.checkedEntriesMax),
};

const count = {
  ...selector,
  count: input.integer(0, limits.countedEntriesMax),
  atLeast: input.optional(input.flag),
};

export const checkFields = {
  checks: input.optional(
    input.list(input.object({ key: input.key, versionstamp: input.nullable(input.versionstamp) })),
  ),
  rangeChecks: input.optional(input.list(input.object(range), limits.rangeChecksMax)),
  countChecks: input.optional(input.list(input.object(count), limits.rangeChecksMax)),
};

/** The positions count on from the checks of keys to those of ranges, and then of counts. */
export function checksOf({
  checks = [],
  rangeChecks = [],
  countChecks = [],
}: input.Read<typeof checkFields>): wire.ICheck[] {
  const counts = countChecks.map((given) => ({ count: { ...given, prefix: prefixOf(given) } }));
  return [...checks, ...rangeChecks.map(toRangeCheck), ...counts];
}

function toRangeCheck(given: input.Read<typeof range>): wire.ICheck {
  return { range: { ...given, prefix: prefixOf(given), cursor: cursorOf(given) } };
}

export const checkRoutes = {
  validate: route({
    verb: 'POST',
    path: 'validate',
    summary:
      'Evaluates checks in one state, and writes nothing. In failedChecks, rangeChecks and then countChecks count on from checks.',
    method: kvMethods.Validate,
    query: {},
    body: input.object(checkFields),
    request: (_, body) => ({ checks: checksOf(body) }),
    output: output.object({ failedChecks: output.list(output.integer) }),
    result: (response) => response,
  }),
};
