/** Reads the manual's list of exceptions. The suite allows nothing else. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { excusable, type Breach } from './checkers.ts';
import { clients, guarantees, isHit } from './matrix.ts';
import type { Cell, Guarantee, Round } from './matrix.ts';

/** `hasNewLeader` is observed, because a busy machine can cause an election in any round. */
export type Situation = Cell & { readonly round: Round; readonly hasNewLeader: boolean };

const losesNode = ({ route, round }: Situation): boolean =>
  route !== 'nginx' && isHit(route, round);

/** The meaning of each phrase that says when an exception applies. */
const conditions = {
  always: () => true,
  'its node is down': losesNode,
  'its node is killed': (it) => losesNode(it) && it.round.event === 'kill',
  'its node restarts behind a slow link': (it) =>
    losesNode(it) && it.route === 'slow link' && it.round.event === 'restart',
  'its replica starts again': (it) =>
    losesNode(it) && it.route === 'replica' && it.round.event !== 'freeze',
  'a node behind nginx is killed': (it) => it.route === 'nginx' && it.round.event === 'kill',
  'a node behind nginx is frozen': (it) => it.route === 'nginx' && it.round.event === 'freeze',
  'the leader changes': (it) => it.hasNewLeader,
  'the database moves': (it) => it.round.event === 'move',
} satisfies Record<string, (situation: Situation) => boolean>;

/**
 * Each item of the list ends with the suite's terms: `<!-- clients | when | guarantees | breaches -->`.
 * Throws at an item without them, and at a term that the suite does not know.
 */
export function parseExceptions(page: string) {
  const section = page.split(/^## /m).find((text) => text.startsWith('Exceptions')) ?? '';
  const items = section.split(/^- /m).slice(1);
  return items.map((item) => {
    const terms = /\S <!-- (.+?) -->/.exec(item)?.[1];
    if (terms === undefined) throw new Error(`"${item.trim()}" needs a sentence and a comment`);
    const [who, when, what, how] = terms.split('|');
    return {
      clients: termsOf(who, clients),
      conditions: termsOf(when, Object.keys(conditions) as (keyof typeof conditions)[]),
      guarantees: termsOf(what, guarantees),
      kinds: termsOf<Breach['kind']>(how, excusable),
    };
  });
}

function termsOf<Term extends string>(text: string | undefined, known: readonly Term[]): Term[] {
  return (text ?? '').split(/,(?: or )?/).map((word) => {
    const term = known.find((each) => each === word.trim());
    if (term === undefined) throw new Error(`"${word.trim()}" is none of: ${known.join(', ')}`);
    return term;
  });
}

export const page = readFileSync(
  join(import.meta.dirname, '../../docs/guide/guarantees.md'),
  'utf8',
);
const exceptions = parseExceptions(page);

export function isExcused(
  situation: Situation,
  guarantee: Guarantee,
  kind: Breach['kind'],
): boolean {
  return exceptions.some(
    (row) =>
      row.clients.includes(situation.client) &&
      row.guarantees.includes(guarantee) &&
      row.kinds.includes(kind) &&
      row.conditions.some((name) => conditions[name](situation)),
  );
}

export function guaranteesOf(situation: Situation): readonly Guarantee[] {
  return guarantees.filter((guarantee) => !isExcused(situation, guarantee, 'is not offered'));
}
