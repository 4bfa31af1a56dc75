/** Drives a client through random tokens, failures, sign-outs and changes of user (U-8). */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { pause } from '../../../base/clock.ts';
import { entryStore } from '../../../client/react/stores.ts';
import { TokenNode } from './token-node.ts';

const step = fc.oneof(
  fc.record({
    kind: fc.constant('session'),
    user: fc.constantFrom('ada', 'bob', 'eve', null),
    tells: fc.constantFrom('nobody', 'renewToken', 'reset'),
  }),
  fc.record({
    kind: fc.constant('route'),
    mode: fc.constantFrom('working', 'working', 'slow', 'down', 'hanging', 'expired', 'wrong'),
  }),
  fc.record({ kind: fc.constantFrom('write', 'write', 'mount', 'unmount', 'revoke') }),
  fc.record({ kind: fc.constant('wait'), ms: fc.constantFrom(0, 5, 15, 200, 3000, 12_000) }),
);

/** Returns what went wrong. */
async function run(steps, options, node = new TokenNode()) {
  const { clock } = node;
  const page: { user: string | null; mode: string } = { user: 'ada', mode: 'working' };
  const ask = async () => {
    const { user, mode } = page;
    if (mode === 'down') throw new Error('HTTP status 502');
    if (mode === 'hanging') return await new Promise(() => undefined);
    if (mode === 'slow') await pause(clock, 1500);
    const token = user && node.issue(mode === 'expired' ? -1000 : 8000, user);
    if (mode === 'wrong') node.valid.delete(token);
    return token;
  };
  const { kv } = node.open(ask, options);
  const [problems, hooks] = [[], []];
  const authors: (string | undefined)[] = [];
  const check = () => {
    for (const { value } of hooks.map(({ store }) => store.current()))
      if (value !== undefined && value !== kv.user.id)
        problems.push(`${kv.user.id} sees the page of ${value}`);
  };
  const mount = () => {
    const store = entryStore(kv, [hooks.length % 2]);
    // React renders in a microtask after a store has changed.
    hooks.push({ store, unsubscribe: store.subscribe(() => queueMicrotask(check)) });
  };
  mount();
  for (const { kind, user, tells, mode, ms } of steps) {
    if (kind === 'session') page.user = user;
    if (tells === 'renewToken') kv.renewToken().catch(() => undefined);
    if (tells === 'reset') kv.user.reset();
    if (kind === 'route') page.mode = mode;
    if (kind === 'write') kv.set([BigInt(authors.push(kv.user.id))], 1).catch(() => undefined);
    if (kind === 'mount') mount();
    if (kind === 'unmount') hooks.shift()?.unsubscribe();
    if (kind === 'revoke') node.valid.clear();
    await clock.advance(ms ?? 0);
    check();
  }
  if (['down', 'hanging'].includes(page.mode)) page.mode = 'working';
  await clock.advance(80_000);
  for (const [at, id] of node.applied.entries()) {
    const [author, writer] = [authors[id - 1], node.writers[at]];
    if ((author ?? writer) !== writer) problems.push(`a write of ${author} ran for ${writer}`);
  }
  const hasRight = page.user !== null && ['working', 'slow'].includes(page.mode);
  for (let sample = 0; sample < 5; sample += 1) {
    await clock.advance(700);
    for (const { value, error } of hooks.map(({ store }) => store.current()))
      if (hasRight ? value !== page.user : error?.code !== 'UNAUTHENTICATED')
        problems.push(`for ${page.user}, a hook ends with ${value} and ${error?.code}`);
  }
  kv.close();
  return problems;
}

test('no page or write of one user reaches another, and every hook ends with data or a lasting cause', async () => {
  const steps = fc.array(step, { minLength: 5, maxLength: 40, size: 'max' });
  const property = fc.property(steps, fc.boolean(), async (drawn, usesSessions) => {
    expect(await run(drawn, { usesSessions })).toEqual([]);
  });
  await fc.assert(property, { seed: 8, numRuns: 200 });
});

test('the checks catch a client that does not follow its user', async () => {
  const steps = [
    { kind: 'wait', ms: 200 },
    { kind: 'revoke' },
    { kind: 'session', user: 'bob' },
    { kind: 'write' },
  ];
  // The client believes that every token is ada's.
  const node = new TokenNode();
  const issue = node.issue.bind(node);
  node.issue = (lifetimeMs, user = '') => {
    const token = issue(lifetimeMs, 'ada');
    node.valid.set(token, { ...node.valid.get(token), user });
    return token;
  };
  expect(await run(steps, {}, node)).toContain('a write of ada ran for bob');
});
