/** Each program must give the same result before and after the passes that build the web client. */
/* oxlint-disable typescript/no-unsafe-call -- the build scripts have no types */
import { expect, test } from 'vitest';
import { shrink } from '../../scripts/lib/shrink/shrink.mjs';
import { withArrows } from '../../scripts/lib/shrink/short-forms.mjs';

async function resultOf(code: string): Promise<unknown> {
  const { run } = (await import(`data:text/javascript;base64,${btoa(code)}`)) as {
    run: (input: number) => unknown;
  };
  return await run(2);
}

test.each([
  [
    'classes become closures',
    /class/,
    `var Base = class { #sum; constructor(from) { this.#sum = from; } plus(n) { return this.#sum += n; } };
    var Twice = class extends Base { #times = 2; constructor(from) { super(from); }
      get #factor() { return this.#times; } twice(n) { return [n].map((it) => this.plus(it * this.#factor)); } };
    function run(n) { let a = new Twice(n), b = new Twice(10); return [a.twice(1), b.twice(1), a.twice(n)]; }`,
  ],
  [
    'a class that is tested for stays one',
    /mark/,
    `var Own = class { markOf() { return 1; } };
    function run(n) { return [new Own(), n].map((it) => [it instanceof Own, typeof it != 'number', typeof Missing == 'object']); }`,
  ],
  [
    'a throw still leaves its block',
    /throw .*throw /s,
    `function run(n) { let log = [];
      try { switch (n) { case 2: throw log.push(1), () => { throw new TypeError(n); }; default: log.push(0); } log.push(0); }
      catch (inner) { try { inner(); } catch (error) { log.push(error); } } finally { log.push(3); }
      return log; }`,
  ],
  [
    'functions are still hoisted',
    /(?:^|[;}])(?:async )?function/,
    `var early = sum(3);
    function sum(n) { return n && n + sum(n - 1); }
    async function run(n) { return [early, await late(n)]; async function late(m) { return m ? late(m - 1) : sum(n); } }`,
  ],
  [
    'unread members go, but not their effects or what users see',
    /dropped/,
    `function run(n) { let log = [], it = { unread: 'dropped', effect: log.push(n), byText: 1 };
      return { forUsers: [log, 'byText' in it] }; }`,
  ],
  [
    'enums and known properties are inlined, but not an object that changes',
    /dropped/,
    `var Kinds = { one: 1, two: 'dropped' }, tally = { soFar: 0 };
    function run(n) { tally.soFar += n; return [Kinds.one, tally.soFar, n.absent ? Kinds.two : 0]; }`,
  ],
  [
    'repeated names are shared',
    /forUsers.*forUsers/s,
    `function run(n) { return [{ forUsers: n }, null].map((it) => [it?.forUsers, { forUsers: Math.max(n, 1) }, 'forUsers']); }`,
  ],
])('%s', async (_, gone, program) => {
  const code = `${program}\nexport { run };`;
  const small = (await shrink(code, {
    kept: ['forUsers'],
    constants: { absent: undefined },
  })) as string;
  expect(small).not.toMatch(gone);
  expect(await resultOf(small)).toEqual(await resultOf(code));
});

test('a function that cannot be an arrow fails the build', () => {
  expect(() => withArrows('function f() { return () => this; }') as unknown).toThrow('uses `this`');
});
