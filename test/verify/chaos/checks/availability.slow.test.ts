import { expect, test } from 'vitest';
import { checkAvailability } from '../../../../verify/chaos/checks/availability.ts';
import { callKinds, transports } from '../../../../verify/chaos/record.ts';
import type { CallSample, CheckResult } from '../../../../verify/chaos/record.ts';

const load = { from: 0, to: 60_000 };
const callTypes = transports.flatMap((transport) => callKinds.map((kind) => ({ transport, kind })));
/** Ten calls per second of each transport and kind. */
const good = Array.from({ length: 600 }, (_, tenth) =>
  callTypes.map((callType): CallSample => ({
    ...callType,
    at: 100 * tenth,
    tookMs: 5,
    outcome: 'done',
  })),
).flat();

function check(
  calls: readonly CallSample[],
  noQuorum: readonly { from: number; to: number }[] = [],
): CheckResult {
  return checkAvailability(calls, { load, noQuorum, stalls: [] });
}

function without(callType: Partial<CallSample>, from: number, to: number): readonly CallSample[] {
  return good.filter(
    ({ at, kind, transport }) =>
      at < from ||
      at >= to ||
      kind !== (callType.kind ?? kind) ||
      transport !== (callType.transport ?? transport),
  );
}

test('passes when there is no outage', () => {
  expect(check(good)).toMatchObject({
    passed: true,
    text: expect.stringMatching(/was 0\.1 s .* kv-connect 0 %/) as string,
  });
});

test.each(
  callTypes.filter(
    ({ transport, kind }) => kind !== 'watch' && (transport === 'client' || kind !== 'queue'),
  ),
)('detects an outage of $transport $kind alone, unless there was no quorum', (callType) => {
  const calls = without(callType, 10_000, 19_000);
  expect(check(calls).passed).toBe(false);
  expect(check(calls, [{ from: 10_500, to: 12_000 }]).passed).toBe(true);
  // Each interval with a quorum is checked separately.
  expect(check(calls, [{ from: 10_100, to: 10_200 }]).passed).toBe(false);
});

test('counts a stalled workload as an outage', () => {
  expect(check(without({}, 50_000, Infinity)).passed).toBe(false);
});

test("names the runner's share of an outage, which does not excuse it", () => {
  const stalls = [{ part: 'proxies', from: 10_000, to: 17_000 }] as const;
  const { passed, text } = checkAvailability(without({ kind: 'write' }, 10_000, 19_000), {
    load,
    noQuorum: [],
    stalls,
  });
  expect(passed).toBe(false);
  expect(text).toContain('at 9.9 s, and the runner stalled for 7.0 s of it');
});

test('detects a transport that never succeeded', () => {
  const callType = { transport: 'kv-connect', kind: 'write' } as const;
  const failed = good.map((call): CallSample =>
    call.transport === callType.transport && call.kind === callType.kind
      ? { ...call, outcome: 'failed' }
      : call,
  );
  const passed = { passed: false, text: 'no call succeeded: kv-connect write' };
  expect(check(failed)).toMatchObject(passed);
  expect(check(without(callType, 0, Infinity))).toMatchObject(passed);
  expect(check([]).passed).toBe(false);
});

test.each([
  ['grpc', 1, 3],
  ['kv-connect', 1, 20],
] as const)('allows some %s calls to fail, but not most', (transport, some, of) => {
  const fail = (isBad: (place: number) => boolean): readonly CallSample[] =>
    good.map((call, at) =>
      call.transport === transport && isBad(Math.floor(at / callTypes.length))
        ? { ...call, outcome: 'unknown' }
        : call,
    );
  expect(check(fail((place) => place % of < some)).passed).toBe(true);
  expect(check(fail((place) => place % 3 < 2)).passed).toBe(false);
});
