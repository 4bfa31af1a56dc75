import { describe, expect, test } from 'vitest';
import { planNodes } from '../../../tools/launcher/index.ts';
import { Supervisor } from '../../../cmd/up/supervisor.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { FakeSpawner } from './fake-spawner.ts';

const crashed = { code: 1, signal: null };

function start({ obeys = false } = {}): {
  readonly supervisor: Supervisor;
  readonly spawner: FakeSpawner;
  readonly clock: ManualClock;
  /** The reported events other than starts: kind, node, restart delay, and the reason for a failed spawn. */
  readonly events: readonly string[];
} {
  const clock = new ManualClock();
  const spawner = new FakeSpawner({ obeys });
  const events: string[] = [];
  const plans = planNodes({ nodes: 3, basePort: 4512 }, 'd');
  const supervisor = new Supervisor(plans, {
    clock,
    spawner,
    report: (event) => {
      if (event.kind === 'started') return;
      const wait = event.kind === 'died' ? [event.restartInMs, event.exit.reason] : [];
      events.push([event.kind, event.node.name, ...wait].join(' ').trimEnd());
    },
  });
  supervisor.start();
  return { supervisor, spawner, clock, events };
}

test('every node is started once', () => {
  const { supervisor, spawner } = start();
  expect(spawner.spawned.map(({ name }) => name)).toEqual(['n1', 'n2', 'n3']);
  expect([...supervisor.states]).toEqual([
    ['n1', 'running'],
    ['n2', 'running'],
    ['n3', 'running'],
  ]);
});

describe('a node that dies', () => {
  test('is restarted with a backoff that doubles up to ten seconds', async () => {
    const { spawner, clock, events } = start();
    for (const waitMs of [500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000]) {
      const starts = spawner.countOf('n2');
      spawner.get('n2').end(crashed);
      expect(events.at(-1)).toBe(`died n2 ${waitMs}`);
      await clock.advance(waitMs - 1);
      expect(spawner.countOf('n2')).toBe(starts);
      await clock.advance(1);
      expect(spawner.countOf('n2')).toBe(starts + 1);
    }
    expect(spawner.countOf('n1')).toBe(1);
  });

  test('resets its backoff after running for half a minute', async () => {
    const { spawner, clock, events } = start();
    spawner.get('n1').end(crashed);
    await clock.advance(500);
    await clock.advance(30_000);
    spawner.get('n1').end({ code: null, signal: 'SIGKILL' });
    expect(events).toEqual(['died n1 500', 'died n1 500']);
  });

  test('is also retried when its process cannot be spawned', async () => {
    const { supervisor, spawner, clock, events } = start();
    spawner.failure = new Error('EMFILE: too many open files');
    spawner.get('n2').end(crashed);
    await clock.advance(500);
    expect(events).toEqual(['died n2 500', 'died n2 1000 EMFILE: too many open files']);
    expect(supervisor.states.get('n2')).toBe('backingOff');
    spawner.failure = undefined;
    await clock.advance(1_000);
    expect(supervisor.states.get('n2')).toBe('running');
  });

  test.each([2, 9])('with exit code %i stays down until it is healed', async (code) => {
    const { supervisor, spawner, clock, events } = start();
    spawner.get('n3').end({ code, signal: null });
    expect(events).toEqual(['gaveUp n3']);
    await clock.advance(60_000);
    expect(spawner.countOf('n3')).toBe(1);
    expect(supervisor.states.get('n3')).toBe('failed');
    expect(supervisor.heal()).toEqual(['n3']);
    expect(spawner.countOf('n3')).toBe(2);
  });
});

describe('on purpose', () => {
  test('a killed node stays dead until it is healed', async () => {
    const { supervisor, spawner, clock, events } = start({ obeys: true });
    expect(supervisor.kill('n1')).toBe(true);
    expect(spawner.get('n1').orders).toEqual(['kill']);
    await clock.advance(60_000);
    expect(spawner.countOf('n1')).toBe(1);
    expect(events).toEqual([]);
    expect(supervisor.kill('n1')).toBe(false);
    expect(supervisor.heal()).toEqual(['n1']);
    expect(spawner.countOf('n1')).toBe(2);
    expect(supervisor.heal()).toEqual([]);
  });

  test('a node that is healed before its killed process has ended is started when it has', () => {
    const { supervisor, spawner } = start();
    supervisor.kill('n1');
    expect(supervisor.heal()).toEqual(['n1']);
    expect(spawner.countOf('n1')).toBe(1);
    spawner.get('n1').end({ code: null, signal: 'SIGKILL' });
    expect(spawner.countOf('n1')).toBe(2);
    expect(supervisor.states.get('n1')).toBe('running');
  });

  test('a paused node is resumed, not started again', () => {
    const { supervisor, spawner } = start();
    expect(supervisor.pause('n1')).toBe(true);
    expect(supervisor.pause('n1')).toBe(false);
    expect(supervisor.heal()).toEqual(['n1']);
    expect(spawner.get('n1').orders).toEqual(['pause', 'resume']);
    expect(spawner.countOf('n1')).toBe(1);
  });

  test('healing skips the backoff, and starts the node once', async () => {
    const { supervisor, spawner, clock } = start();
    spawner.get('n1').end(crashed);
    expect(supervisor.heal()).toEqual(['n1']);
    await clock.advance(60_000);
    expect(spawner.countOf('n1')).toBe(2);
  });

  test('a node that is unknown can be neither killed nor paused', () => {
    const { supervisor } = start();
    expect([supervisor.kill('n9'), supervisor.pause('n9')]).toEqual([false, false]);
  });
});

describe('stopping', () => {
  test('stops every node, a paused one too, and waits for all to exit', async () => {
    const { supervisor, spawner } = start({ obeys: true });
    supervisor.pause('n2');
    await supervisor.stop();
    await supervisor.stop();
    expect(['n1', 'n2', 'n3'].map((name) => spawner.get(name).orders)).toEqual([
      ['stop'],
      ['pause', 'stop'],
      ['stop'],
    ]);
    expect([...supervisor.states.values()]).toEqual(['stopped', 'stopped', 'stopped']);
  });

  test('kills what does not stop in twelve seconds, and says so', async () => {
    const { supervisor, spawner, clock, events } = start();
    const stopped = supervisor.stop();
    for (const name of ['n1', 'n2']) spawner.get(name).end({ code: 0, signal: null });
    await clock.advance(11_999);
    expect(spawner.get('n3').orders).toEqual(['stop']);
    await clock.advance(1);
    expect(spawner.get('n3').orders).toEqual(['stop', 'kill']);
    expect(events).toEqual(['stopIsLate n3']);
    spawner.get('n3').end({ code: null, signal: 'SIGKILL' });
    await stopped;
  });

  test('cancels pending restarts', async () => {
    const { supervisor, spawner, clock } = start({ obeys: true });
    spawner.get('n1').end(crashed);
    await supervisor.stop();
    await clock.advance(60_000);
    expect(spawner.spawned).toHaveLength(3);
    expect(supervisor.heal()).toEqual([]);
    expect([supervisor.kill('n1'), supervisor.pause('n1')]).toEqual([false, false]);
  });

  test('by force kills everything at once', () => {
    const { supervisor, spawner } = start();
    supervisor.killAll();
    expect(spawner.spawned.map(({ orders }) => orders)).toEqual([['kill'], ['kill'], ['kill']]);
  });
});
