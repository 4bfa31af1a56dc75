/** Unit tests. `server.realtime.test.ts` and `ecosystem.realtime.test.ts` use stock clients. */
// Runs early: it collects garbage, which is slow once other files have filled the worker's heap.
import { beforeEach, expect, test } from 'vitest';
import { HealthService } from '../../../rpc/grpc/health-service.ts';
import { collectGarbage } from '../../support/collect-garbage.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { recordingCall } from '../../support/rpc/recording-call.ts';

/** The values of the standard `ServingStatus`. */
const [serving, notServing, unknown] = ['0801', '0802', '0803'];

let health: HealthService;
let isServing: boolean;
beforeEach(() => {
  isServing = true;
  health = new HealthService(['', 'a'], () => isServing, new ManualClock());
});

/** Calls a health method for the service `name`. */
function ask(method: string, name: Buffer) {
  const { call, recorded } = recordingCall();
  const handler = health.handlers.get(`/grpc.health.v1.Health/${method}`);
  if (handler?.kind !== 'single') throw new Error(`there is no ${method}`);
  const length = [(name.length & 0x7f) | 0x80, (name.length >> 7) | 0x80, name.length >> 14];
  handler.handle(call, Buffer.concat([Buffer.of(0x0a, ...length), name]));
  return { recorded, cancel: () => call.onCancelled?.() };
}

function heldBytes(): number {
  collectGarbage();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

test('a known name returns its status, and watchers get changes until they leave', () => {
  const [all, one] = [ask('Watch', Buffer.alloc(0)), ask('Watch', Buffer.from('a'))];
  isServing = false;
  health.update();
  health.update();
  one.cancel();
  isServing = true;
  health.update();
  expect(all.recorded).toEqual([serving, notServing, serving]);
  expect(one.recorded).toEqual([serving, notServing, 0]);
  expect(ask('Check', Buffer.from('a')).recorded).toEqual([serving]);
});

test('the list has every name', () => {
  expect(ask('List', Buffer.alloc(0)).recorded).toEqual([
    `0a060a001202${serving}0a070a01611202${serving}`,
  ]);
});

test('an unknown name is reported as such, and not stored', () => {
  expect(ask('Check', Buffer.from('b')).recorded).toEqual([5]);
  const before = heldBytes();
  for (let at = 0; at < 100; at += 1) {
    const watch = ask('Watch', Buffer.alloc(1_000_000, String(at)));
    expect(watch.recorded).toEqual([unknown]);
    watch.cancel();
  }
  expect(heldBytes() - before).toBeLessThan(50_000_000);
});
