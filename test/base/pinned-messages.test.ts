/** The patterns and texts here are copies from release 0.6.0. If a test fails, restore the words. */
import { expect, test } from 'vitest';
import { GroupUnavailableError, IndexNotReadyError, NoLeaderError } from '../../api/index.ts';
import { decodeFailureDetail } from '../../api/wire/index.ts';
import { factsOf, withFacts } from '../../base/errors.ts';
import * as pinned from '../../base/pinned-messages.ts';
import { KvorumCallError } from '../../client/core/errors.ts';
import { Failure } from '../../rpc/json/failure.ts';
import { errorOf, failureOf } from '../../rpc/relay/failures.ts';

const starting = { name: 'n1', waitsFor: 'its peers' };
const audit = {
  action: 'database.drop',
  outcome: 'failed',
  code: 'X',
  fields: [{ name: 'name', json: '"a b"' }],
};

test.each<[string, RegExp, ...string[]]>([
  [
    pinned.describeStart(starting),
    /(?:^| )([!-~]+) is starting, and waits for ([ -~]+)/,
    'n1',
    'its peers',
  ],
  [pinned.valueTooLarge, /^Value too large/],
  [pinned.headerHint, /: \w+ it in the header.*/],
  [pinned.describeUnavailableGroup('g2', 'x'), /^group g2 /],
  [pinned.suggestCommand('status'), /, run: (?=kvorum )/],
  [pinned.describeElection('n1', 2), /^n1 leads in term 2$/],
  [
    pinned.describeAudit(audit),
    /^(\w+\.\w+) (done|refused|failed|unknown)(?: \((\w+)\))?:?/,
    'database.drop',
    'failed',
    'X',
  ],
  [pinned.describeAudit(audit), / (\w+)=((?:"(?:[^"\\]|\\.)*"|[^\s"])+)/, 'name', '"a b"'],
  [pinned.nodesAreUp, /nodes (?:are )?up/],
  [pinned.describeNodesUp(3), /nodes (?:are )?up/],
])('a released program understands "%s"', (text, pattern, ...groups) => {
  expect(pattern.exec(text)?.slice(1)).toEqual(groups);
});

test.each(Object.entries(pinned.indexRefusals))('the refusal %s names its index', (_, describe) => {
  expect(/index "([^"]+)"/i.exec(describe('byEmail'))?.[1]).toBe('byEmail');
  expect(pinned.indexNamedBy('INDEX_CONFLICT', describe('byEmail'))).toBe('byEmail');
});

test('the log lines are those of released nodes', () => {
  expect(Object.values(pinned.logLines)).toEqual([
    'fatal error, the node stops',
    'the node cannot start',
    'stopping failed',
    'stopping took too long',
    'the log is damaged',
    'set the damaged state aside',
    'keeping the unusable directory until the others have a quorum',
    'sending a snapshot',
    'snapshot installed',
  ]);
});

test('a starting node is recognized by its fields, or else by its words', () => {
  const message = 'not ready: n1 is starting, and waits for its peers';
  expect(pinned.startingNodeOf({ message })).toEqual(starting);
  expect(pinned.startingNodeOf({ message, reason: 'OTHER' })).toBeUndefined();
  expect(pinned.startingNodeOf({ message: 'any words', reason: 'STARTING', starting })).toEqual(
    starting,
  );
});

test.each([
  [new NoLeaderError('any words'), { reason: 'STARTING', starting }],
  [new GroupUnavailableError('any words'), { reason: 'PARTLY_DONE' }],
  [new IndexNotReadyError('not index "a"'), { index: 'b' }],
] as const)('%s with %j reaches clients through a relay', (error, facts) => {
  const failure = failureOf(errorOf(failureOf(withFacts(error, facts))));
  const detail = decodeFailureDetail(failure.details ?? new Uint8Array());
  const received = new KvorumCallError(failure.message, { ...detail, grpcCode: 0, endpoint: '' });
  expect(factsOf(received.withOutcome('unknown'))).toEqual(facts);
  expect(Failure.of(failure).error).toMatchObject({ reason: error.reason, index: error.index });
});
