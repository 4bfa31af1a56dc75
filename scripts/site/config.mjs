/** The settings of VitePress. `scripts/site.mjs` copies this file beside the staged pages. */
import { readFileSync } from 'node:fs';
import { slug } from 'github-slugger';

/** Each heading of the index is a group, with the links that begin the items of its list. */
function sidebarOf(index) {
  return index
    .split(/^## /m)
    .slice(1)
    .map((section) => ({
      text: section.slice(0, section.indexOf('\n')),
      collapsed: true,
      items: [...section.matchAll(/^- \[(.+?)\]\(\.\/(.+?)\)/gm)].map(([, text, link]) => ({
        text,
        link: `/${link}`,
      })),
    }));
}

/** The search is for users, so it leaves out the pages for maintainers. The index would match every query. */
const unsearched = /^(?:internals\/|test\/|ARCHITECTURE|CONTRIBUTING|index)/;

// oxlint-disable-next-line import/no-default-export -- VitePress reads the default export
export default {
  title: 'Kvorum',
  description: 'Deno KV that survives the loss of a machine',
  head: [
    ['link', { rel: 'icon', href: 'data:,' }],
    // The table of errors is wider than the page, which would squeeze its column of sentences.
    ['style', {}, 'table:has(th:nth-child(7)) td:nth-child(2) { min-width: 24em; }'],
    // When the browser itself scrolls to an anchor, the fixed bars would cover the heading.
    ['style', {}, '.vp-doc [id] { scroll-margin-top: 120px; }'],
  ],
  // dead-links.mjs reports them.
  ignoreDeadLinks: true,
  markdown: {
    // The headings have the same anchors as on GitHub.
    anchor: { slugify: (text) => slug(text) },
    // Otherwise a value in braces at the end of a line or cell becomes an attribute.
    attrs: { disable: true },
    languageAlias: { hex: 'text' },
    config(markdown) {
      const { rules } = markdown.renderer;
      const { code_inline: render } = rules;
      // The theme has no style for indented code, which would widen the page.
      rules.code_block = rules.fence;
      // Otherwise Vue evaluates double braces.
      rules.code_inline = (...args) => render(...args).replace('<code', '<code v-pre');
    },
  },
  vite: { build: { chunkSizeWarningLimit: Infinity } },
  themeConfig: {
    sidebar: sidebarOf(readFileSync(new URL('../index.md', import.meta.url), 'utf8')),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        // Otherwise "a" and "is" match every word that begins with them.
        miniSearch: { searchOptions: { prefix: (term) => term.length > 2 } },
        _render: (text, env, markdown) =>
          unsearched.test(env.relativePath) ? '' : markdown.render(text, env),
      },
    },
  },
};
