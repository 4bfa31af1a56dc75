/** Copies the manual into the layout of the site, and points its links to the copies. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, posix } from 'node:path';

/** Matches code, which stays as it is, or a link to a file. */
const codeOrLink =
  /^ *```[^]*?^ *```|`[^`\n]*`|\[((?:[^[\]]|\[[^\]]*\])*)\]\((?![a-z]+:|#)([^)#\s]+)(#[^)\s]*)?\)/gm;

/**
 * Returns where a file of the checkout is in the site. A source file becomes plain text, which a browser shows.
 * @param {string} path
 * @returns {string}
 */
function placeOf(path) {
  if (path === 'README.md') return 'introduction.md';
  if (!/\.(?:md|png|svg)$/.test(path)) return `source/${path.replaceAll(/(^|\/)\./g, '$1_')}.txt`;
  return path.replace(/^docs\//, '').replace(/(^|\/)README\.md$/, '$1index.md');
}

/**
 * Stages `docs/` and every file that a staged page links to.
 * @param {string} checkout
 * @param {string} staged
 */
export function stagePages(checkout, staged) {
  const manual = readdirSync(join(checkout, 'docs'), { recursive: true, encoding: 'utf8' });
  const files = new Set(
    manual
      .filter((path) => path.endsWith('.md'))
      .map((path) => `docs/${path.replaceAll('\\', '/')}`),
  );
  const relink = (page, text) =>
    text.replaceAll(codeOrLink, (whole, label, href, anchor = '') => {
      if (href === undefined) return whole;
      let path = posix.join(posix.dirname(page), href);
      // The check for dead links reports this link.
      if (!existsSync(join(checkout, path))) return whole;
      if (statSync(join(checkout, path)).isDirectory()) path = posix.join(path, 'README.md');
      // A site has no page for a folder.
      if (!existsSync(join(checkout, path))) return label;
      files.add(path);
      const place = placeOf(path);
      const relative = posix.relative(posix.dirname(placeOf(page)), place);
      return `[${label}](${place.startsWith('source/') ? `/${place}` : `./${relative}${anchor}`})`;
    });
  // The iteration includes the files that are added during it.
  for (const path of files) {
    const place = placeOf(path);
    const copy = join(staged, place.startsWith('source/') ? 'public' : '', place);
    mkdirSync(dirname(copy), { recursive: true });
    if (path.endsWith('.md'))
      writeFileSync(copy, relink(path, readFileSync(join(checkout, path), 'utf8')));
    else cpSync(join(checkout, path), copy);
  }
}
