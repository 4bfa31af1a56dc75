import { expect, test } from 'vitest';
import { shareOf } from '../support/share.ts';
import { excusable } from './checkers.ts';
import { guaranteesOf, isExcused, page, parseExceptions } from './exceptions.ts';
import { cells, clients, events, guarantees, isHit, rounds, routes } from './matrix.ts';

const situations = rounds.flatMap((round) =>
  cells.map((cell) => ({ ...cell, round, hasNewLeader: round.victims.includes('leader') })),
);

test('the rounds cover every pair of guarantee, client, route and event, except what a client lacks', () => {
  const runs = situations.flatMap((it) =>
    guaranteesOf(it).map((guarantee): string[] => [guarantee, it.client, it.route, it.round.event]),
  );
  const dimensions: (readonly string[])[] = [guarantees, clients, routes, events];
  const pairs = dimensions.flatMap((values, at) =>
    values.flatMap((one) =>
      dimensions
        .slice(at + 1)
        .flat()
        .map((other) => [one, other]),
    ),
  );
  expect(pairs).toHaveLength(302);
  const missing = pairs.filter((pair) => !runs.some((run) => pair.every((it) => run.includes(it))));
  expect(missing).toEqual([
    ['sequence', 'JSON'],
    ['sequence', 'Deno'],
    ['chain', 'JSON'],
    ['chain', 'Deno'],
    ['transaction', 'Deno'],
    ...['report', 'turn', 'mistake', 'late start'].flatMap((each) => [
      [each, 'JSON'],
      [each, 'Deno'],
    ]),
    ['job', 'Deno'],
    ['ordered job', 'Deno'],
    ['renewal', 'Deno'],
    ['live list', 'Deno'],
  ]);
});

test.each(routes)('each fault hits a node of the route %s', (route) => {
  const hitting = rounds.filter((round) => isHit(route, round)).map(({ event }) => event);
  expect([...new Set(hitting)]).toEqual(['kill', 'freeze', 'restart']);
});

test("CI's share is one round", () => {
  expect(shareOf(rounds, 1)).toHaveLength(1);
});

test.each([
  ['Deno/relay', 'kill the leader', 'write', []],
  ['main/follower', 'freeze other nodes', 'job', []],
  ['web/slow-link', 'kill other nodes', 'transfer', []],
  ['Deno/leader', 'kill the leader', 'write', ['waits for the node', 'may be applied twice']],
  ['Deno/nginx', 'kill the leader', 'write', ['may have an unknown outcome']],
  ['main/follower', 'kill the leader', 'job', ['may be delivered again']],
  ['JSON/leader', 'kill the leader', 'ordered job', []],
] as const)(
  'for %s in the round "%s", the manual allows a %s only %j',
  (cell, round, guarantee, allowed) => {
    const found = situations
      .filter((it) => it.name === cell && it.round.name === round)
      .map((it) => excusable.filter((kind) => isExcused(it, guarantee, kind)));
    expect(found).toEqual([allowed]);
  },
);

test.each([
  ['A. <!-- Deno | at night | write | may be applied twice -->', '"at night" is none of'],
  ['A. <!-- Deno | always | write | is lost -->', '"is lost" is none of'],
  ['A write is lost.', 'needs a sentence and a comment'],
  ['<!-- Deno | always | write | may be applied twice -->', 'needs a sentence and a comment'],
])('the list cannot have the item %s', (item, message) => {
  expect(() => parseExceptions(`## Exceptions\n- ${item}`)).toThrow(message);
});

test('the page promises each guarantee that the suite checks, and no other', () => {
  const [promises = ''] = page.split(/^## /m);
  const named = promises.match(/(?<=<!-- ).+?(?= -->)/g)?.flatMap((names) => names.split(', '));
  expect(named?.toSorted()).toEqual(guarantees.toSorted());
});
