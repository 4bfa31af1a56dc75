/** Finds a topic of `kvorum help` in the installed manual, so that the command and the manual cannot differ. */
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Terminal } from '../common/terminal-text.ts';
import { findManual } from './directory.ts';
import { cellsOf, codeBlock, render } from './render.ts';

/** `page` is a path in docs/, without `.md`. */
type Excerpt = { readonly page: string; readonly markdown: string };
type Section = Excerpt & { readonly anchor: string };

const runbook = 'operations/runbook';
const errors = 'reference/errors';
const commandLine = 'reference/cli';
/** A page's name alone is looked up in this order. */
const folders = ['operations', 'guide', 'reference'];
const syntaxTopics = ['keys', 'values'];

/** The topics that need no page's name. */
export function listTopics(): readonly string[] {
  const anchors = sectionsOf(runbook).map(({ anchor }) => anchor);
  return [...syntaxTopics, ...anchors.slice(1)];
}

/** Returns undefined if the manual has no such topic. */
export function renderTopic(topic: string, terminal: Terminal): string | undefined {
  const texts = findTopic(topic).map(({ page, markdown }) =>
    render(markdown, { ...terminal, follow: (target) => follow(page, target) }),
  );
  return texts.length === 0 ? undefined : texts.join('\n');
}

function findTopic(topic: string): readonly Excerpt[] {
  // `CORRUPTION` is a code, and `corruption` a section.
  const [first, second] = /[a-z]/.test(topic) ? [findSection, findCode] : [findCode, findSection];
  const found = first(topic);
  return found.length > 0 ? found : second(topic);
}

/** Takes an anchor of the runbook, or `PAGE#ANCHOR` in any of the forms that alerts and messages have. */
function findSection(topic: string): readonly Excerpt[] {
  const [, path, anchor] =
    /^(?:docs\/)?((?:[a-z]+\/)?[\w-]+)(?:\.md)?(?:#(.+))?$/.exec(topic.toLowerCase()) ?? [];
  if (path === undefined) return [];
  const shortPage = syntaxTopics.includes(path) ? commandLine : runbook;
  const short = anchor === undefined ? sectionAt(shortPage, path) : [];
  if (short.length > 0) return short;
  const page = [...folders.map((folder) => `${folder}/${path}`), path].find((each) => read(each));
  if (page === undefined) return [];
  return anchor === undefined ? [{ page, markdown: read(page) }] : sectionAt(page, anchor);
}

/** Returns what the list of errors says of a code, and the section to which the runbook links a finding with that code. */
function findCode(topic: string): readonly Excerpt[] {
  const code = `\`${topic.toUpperCase().replaceAll('-', '_')}\``;
  const described = read(errors)
    .split('\n\n')
    .flatMap((block) => {
      const [header, rule, ...rows] = block.trim().split('\n');
      if (header?.startsWith('|')) {
        const matching = rows.filter((row) => cellsOf(row)[0]?.includes(code));
        return matching.length === 0 ? [] : [[header, rule, ...matching].join('\n')];
      }
      const starts = [`- ${code}`, `The code ${code}`];
      return block.split(/\n(?=- )/).filter((item) => starts.some((each) => item.startsWith(each)));
    });
  const [, , anchor] =
    [...read(runbook).matchAll(/\[([^\]]*)\]\(#([^)]*)\)/g)].find(([, label]) =>
      label?.includes(code),
    ) ?? [];
  return [
    ...described.map((markdown) => ({ page: errors, markdown })),
    ...(anchor === undefined ? [] : sectionAt(runbook, anchor)),
  ];
}

function sectionAt(page: string, anchor: string): readonly Excerpt[] {
  return sectionsOf(page).filter((section) => section.anchor === anchor);
}

/** A section includes its subsections. The anchors are GitHub's. */
function sectionsOf(page: string): readonly Section[] {
  const text = read(page);
  const prose = text.replaceAll(codeBlock, (code) => ' '.repeat(code.length));
  const headings = [...prose.matchAll(/^(#+) (.*)$/gm)];
  return headings.map(({ 1: level = '', 2: title = '', index }, at) => {
    const next = headings.slice(at + 1).find(([, marks = '']) => marks.length <= level.length);
    const anchor = title
      .toLowerCase()
      .replaceAll(/[^\p{L}\d _-]/gu, '')
      .replaceAll(' ', '-');
    return { page, anchor, markdown: text.slice(index, next?.index) };
  });
}

/** Returns '' if there is no such page. Git may have given it the line ends of Windows. */
function read(page: string): string {
  const path = join(findManual(), `${page}.md`);
  return existsSync(path) ? readFileSync(path, 'utf8').replaceAll('\r', '') : '';
}

/** Returns the command that prints a link's target, or else the target's URL or its path in the package. */
function follow(page: string, target: string): string {
  if (/^[a-z]+:/.test(target)) return target;
  const [file = '', anchor] = target.split('#');
  const path = file === '' ? `${page}.md` : posix.join(posix.dirname(page), file);
  if (!/^[a-z]+\/[\w-]+\.md$/.test(path)) return posix.join('docs', path);
  const linked = path.slice(0, -'.md'.length);
  if (anchor === undefined) return `kvorum help ${linked}`;
  return `kvorum help ${linked === runbook ? anchor : `${linked}#${anchor}`}`;
}
