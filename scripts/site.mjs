// `npm run site`: builds the manual as a site with navigation and search. A dead link fails the build.
import { cpSync, mkdirSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Command } from 'commander';
import { preview } from 'vite';
import { installTool } from './lib/install-tool.mjs';
import { deadLinks } from './site/dead-links.mjs';
import { stagePages } from './site/pages.mjs';

const root = join(import.meta.dirname, '..');
const options = new Command('npm run site --')
  .description('Build the manual as a site.')
  .option('--serve [port]', 'then show the site on 127.0.0.1, by default on port 4173')
  .option('--checkout <folder>', 'the checkout that has the manual', root)
  .parse()
  .opts();
const checkout = resolve(options.checkout);
const outDir = join(checkout, '.tmp/site');

const tool = installTool('site');
const { resolve: find } = createRequire(join(tool, 'package.json'));
const { build } = await import(pathToFileURL(find('vitepress')).href);

// VitePress looks for its own packages beside the pages.
const staged = join(tool, 'pages');
for (const folder of [staged, outDir]) rmSync(folder, { recursive: true, force: true });
mkdirSync(join(staged, '.vitepress'), { recursive: true });
cpSync(join(import.meta.dirname, 'site/config.mjs'), join(staged, '.vitepress/config.mjs'));
stagePages(checkout, staged);
await build(staged, { outDir });

const dead = deadLinks(outDir);
if (dead.length > 0) {
  rmSync(outDir, { recursive: true });
  process.stderr.write(`error: the manual has dead links:\n${dead.join('\n')}\n`);
  process.exit(1);
}
process.stdout.write(`The site is in ${outDir}\n`);

if (options.serve !== undefined) {
  // The preview of VitePress listens on every interface.
  const port = options.serve === true ? 4173 : Number(options.serve);
  const server = await preview({
    root: staged,
    appType: 'mpa',
    build: { outDir },
    preview: { host: '127.0.0.1', port, strictPort: true },
  });
  server.printUrls();
}
