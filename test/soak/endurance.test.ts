import { describe, expect, it } from 'vitest';
import { DiskFullError, OverloadedError } from '../../api/index.ts';
import {
  checkExit,
  checkExpiry,
  checkGrowth,
  checkRefusals,
  checkWriteError,
} from './endurance/checks.ts';
import type { Series } from './endurance/checks.ts';
import { checkContents, Model } from './endurance/model.ts';
import { Statistics } from './endurance/statistics.ts';

describe('growth', () => {
  const second: Series = {
    'n1 disk MB': 100,
    'n1 rss MB': 100,
    'n1 descriptors': 100,
    'p99 ms blob': 100,
    'n1 backlog expiry': 100,
    'n1 ratio expiry': 0.5,
  };

  it.each(Object.keys(second).slice(0, -1))('allows %s 1.25 times, and no more', (name) => {
    expect(checkGrowth(second, { ...second, [name]: 125 })).toEqual([]);
    expect(checkGrowth(second, { ...second, [name]: 126 })).toEqual([
      `${name} grew from 100.0 to 126.0`,
    ]);
  });

  it('ignores a backlog only while it is near zero', () => {
    const idle = { ...second, 'n1 backlog expiry': 0, 'n1 ratio expiry': 0 };
    expect(checkGrowth(idle, { ...second, 'n1 ratio expiry': 0.05 })).toEqual([]);
    expect(checkGrowth(idle, { ...second, 'n1 ratio expiry': 0.06 })).toHaveLength(1);
  });

  it('catches what was not measured', () => {
    expect(checkGrowth({}, {})).toEqual(['no node reports kvorum_backlog']);
    expect(checkGrowth({ ...second, 'p99 ms ack': 1 }, second)).toEqual([
      'p99 ms ack is missing in a quarter',
    ]);
  });

  it('rests on means, and on a p99 within 1 %', () => {
    const statistics = new Statistics();
    for (let value = 1000; value > 0; value -= 1) {
      statistics.addGauge('disk', value);
      statistics.addLatency('ack', value);
    }
    expect(statistics.summary()['disk']).toBe(500.5);
    expect(statistics.summary()['p99 ms ack']).toBeCloseTo(995, -1);
  });
});

describe('refusals for space', () => {
  it('are caught in the counters of a node', () => {
    const series = 'kvorum_request_errors_total{operation="commit",kind="write",code="DISK_FULL"}';
    expect(
      checkRefusals('n1', { [series]: 0, [series.replace('DISK_FULL', 'NO_LEADER')]: 1 }),
    ).toEqual([]);
    expect(checkRefusals('n1', { [series]: 2 })).toEqual(['n1 refused 2 writes for space']);
  });

  it('are caught in the cause of an error', () => {
    expect(checkWriteError(new OverloadedError('busy'))).toEqual([]);
    expect(
      checkWriteError(new Error('unknown', { cause: new DiskFullError('full') })),
    ).toHaveLength(1);
  });
});

describe('an expiry', () => {
  const excused = [{ fromMs: 5000, toMs: 7000 }];

  it.each([
    [0, 1000],
    [4500, 7500],
    [6000, 8000],
    [9000, 10_000],
  ])('that is due at %i is late after %i', (fromMs, toMs) => {
    expect(checkExpiry({ fromMs, toMs }, excused)).toEqual([]);
    expect(checkExpiry({ fromMs, toMs: toMs + 1 }, excused)).toHaveLength(1);
  });
});

describe('an exit', () => {
  it('must be the one that the soak asked for', () => {
    expect(checkExit('n1', { code: 0, signal: null }, 'SIGTERM')).toEqual([]);
    expect(checkExit('n1', { code: null, signal: 'SIGKILL' }, 'SIGKILL')).toEqual([]);
    expect(checkExit('n1', { code: 0, signal: null }, undefined)).toHaveLength(1);
    expect(checkExit('n1', { code: 1, signal: null }, 'SIGTERM')).toHaveLength(1);
  });
});

describe('the model', () => {
  const model = new Model();
  model.record(Object.entries({ a: 1, b: 1, c: 1 }), 'applied');
  model.record(Object.entries({ a: 2, c: undefined }), 'unknown');
  model.record(Object.entries({ a: 3, b: undefined }), 'applied');
  model.record([['a', 4]], 'not-applied');

  it('allows a write with an unknown outcome to be applied late, or never', () => {
    expect(checkContents(model, [['a', 2]])).toEqual([]);
    expect(checkContents(model, Object.entries({ a: 3, c: 1 }))).toEqual([]);
  });

  it.each<[string, Series]>([
    ['a is absent, not 3', {}],
    ['a is 1, not 3', { a: 1 }],
    ['a is 4, not 3', { a: 4 }],
    ['b is 1, not absent', { a: 3, b: 1 }],
  ])('catches that %s', (text, found) => {
    expect(checkContents(model, Object.entries(found))).toEqual([expect.stringContaining(text)]);
  });

  it('catches a duplicate', () => {
    const item = ['a', 3] as const;
    expect(checkContents(model, [item, item])).toHaveLength(1);
  });
});
