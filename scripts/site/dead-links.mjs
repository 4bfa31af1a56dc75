/** Checks the links of a built site. VitePress checks neither headings nor the sidebar. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns a line for each link to a missing page, file or heading. A link of the sidebar, which every page has, gets one line.
 * @param {string} site
 * @returns {string[]}
 */
export function deadLinks(site) {
  const pages = new Map(
    readdirSync(site, { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.html'))
      .map((path) => [`/${path.replaceAll('\\', '/')}`, readFileSync(join(site, path), 'utf8')]),
  );
  const dead = new Map();
  for (const [page, html] of pages) {
    for (const [, href] of html.matchAll(/<a [^>]*?href="(?![a-z]+:)([^"]*)"/g)) {
      const url = new URL(href, `file://${page}`);
      const path = decodeURIComponent(url.pathname).replace(/\/$/, '/index.html');
      const id = decodeURIComponent(url.hash.slice(1));
      const isFound =
        id === '' ? existsSync(join(site, path)) : pages.get(path)?.includes(` id="${id}"`);
      if (isFound !== true)
        dead.set(href.startsWith('/') ? href : page + href, `${page} links to ${href}`);
    }
  }
  return [...dead.values()];
}
