/** Checks that each procedure of the manual that restores or forces something has a drill. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findBlocks, readSections, toLines } from './support/manual.ts';

const pages = [
  'runbook.md',
  'groups.md',
  'backup.md',
  'recover.md',
  'security.md',
  'deploy.md',
  'undo.md',
];
const forcingCommand =
  /--force|--take-copy|--empty|--replace|backup restore|db replace|group reconnect|cluster (?:recover|replace)|reset-admin|\b(?:rm|mv|cp -a) /;
const forcingWords =
  /\b(?:restore|recover (?:the|an?|from)|reconnect|by force)\b|\b(?:remove|delete) (?:only |the file )?`/i;

/** Sections of the runbook that have such words and no commands to run, each with the drill that covers it. */
const coveredBy: Readonly<Record<string, string>> = {
  'runbook.md#replace-a-dead-host': 'runbook.md#replace-a-dead-node',
};

/** Returns the sections that lack a drill. A link in the prose leaves the procedure to the section that it names. */
function findUndrilled(
  sections: ReadonlyMap<string, string>,
  drilled: readonly string[],
): string[] {
  return [...sections]
    .filter(([name, text]) => {
      const others = findBlocks(text, 'sh(?: not-run)?').flatMap(toLines);
      if (others.some((line) => forcingCommand.test(line) && !line.includes('--dry-run')))
        return true;
      if (findBlocks(text, 'sh drill').length > 0) return !drilled.includes(name);
      const prose = text.replaceAll(/\[[^\]]*\]\([^)]*\)/g, '').replaceAll('\n', ' ');
      const isProcedure =
        name.startsWith('runbook.md') && (forcingCommand.test(prose) || forcingWords.test(prose));
      return isProcedure && !drilled.includes(coveredBy[name] ?? name);
    })
    .map(([name]) => name);
}

test('every procedure has "sh drill" blocks, and a test that calls drill() with its section', () => {
  const drilled = ['system/cluster', 'support/cluster'].flatMap((folder) => {
    const path = join(import.meta.dirname, folder);
    return readdirSync(path, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .flatMap(
        (name) =>
          readFileSync(join(path, name), 'utf8').match(/(?<=await drill\(\s*')[^']+/g) ?? [],
      );
  });
  const sections = new Map(pages.flatMap((page) => Array.from(readSections(page))));
  expect(findUndrilled(sections, drilled)).toEqual([]);
  expect([...drilled, ...Object.keys(coveredBy)].filter((name) => !sections.has(name))).toEqual([]);
});

test.each([
  ['a block without a test', '```sh drill\nkvorum status\n```', []],
  [
    'a block that the drill skips',
    '```sh not-run\nkvorum db move a --force\n```',
    ['runbook.md#a'],
  ],
  ['a command in prose', 'Run `kvorum db move a --take-copy`.', []],
  ['steps in prose', 'Stop the node, and remove\n`state`.', []],
])('%s is detected', (_, text, drilled) => {
  expect(findUndrilled(new Map([['runbook.md#a', text]]), drilled)).toEqual(['runbook.md#a']);
});
