/** The patterns and texts here are copies from releases 0.1.0 to 0.4.0. If a test fails, restore the words. */
import { expect, test } from 'vitest';
import { GroupUnavailableError, IndexNotReadyError, NoLeaderError } from '../../api/index.ts';
import { decodeFailureDetail } from '../../api/wire/index.ts';
import { factsOf, withFacts } from '../../base/errors.ts';
import * as pinned from '../../base/pinned-messages.ts';
import { KvorumCallError } from '../../client/core/errors.ts';
import { Failure } from '../../rpc/json/failure.ts';
import { errorOf, failureOf } from '../../rpc/relay/failures.ts';
import { notJoinedError } from '../../service/groups/routing.ts';

const starting = { name: 'n1', waitsFor: 'its peers' };
const audit = {
  action: 'database.drop',
  outcome: 'failed',
  code: 'X',
  fields: [{ name: 'name', json: '"a b"' }],
};

test.each<[string, RegExp, ...string[]]>([
  [pinned.callerWants, /, the caller wants /],
  [pinned.wasRemoved, / was removed from cluster /],
  [pinned.wasSetBack, / was set back to an older copy/],
  [pinned.withoutVote, /; but this node has no vote, so the voters decide/],
  [notJoinedError().message, /has not joined its cluster/],
  [pinned.changeCommitted, /^the (?:change is committed|data is replaced)/],
  [pinned.dataReplaced, /^the (?:change is committed|data is replaced)/],
  [
    pinned.describeStart(starting),
    /(?:^| )([!-~]+) is starting, and waits for ([ -~]+)/,
    'n1',
    'its peers',
  ],
  [pinned.bigintOverflow, /a bigint must stay between/],
  [pinned.valueTooLarge, /^Value too large/],
  [
    pinned.describeUnknownMutation(99),
    /^Invalid mutation kind or arguments: the kind \d+ is unknown\./,
  ],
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

test.each([
  ['MISDIRECTED', 'this node is a, the caller wants b'],
  ['FOLLOWS_ANOTHER', 'group g2 still follows another first group; stop that one, and wait 10 s'],
  ['GROUP_NOT_JOINED', 'this group has not joined its cluster yet'],
  ['PARTLY_DONE', 'the change is committed, but these groups have not applied it: g2'],
  ['PARTLY_DONE', 'the data is replaced, but the emptied copy may still exist'],
] as const)('%s is read from "%s" only if no reason came', (reason, message) => {
  expect(pinned.hasReason({ message }, reason)).toBe(true);
  expect(pinned.hasReason({ message, reason: 'OTHER' }, reason)).toBe(false);
  expect(pinned.hasReason({ message: 'any words', reason }, reason)).toBe(true);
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
