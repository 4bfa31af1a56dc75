/**
 * Builds and runs a Next.js program with both packed packages. Next.js puts a cache into `fetch`, and runs middleware in a
 * sandbox whose globals are proxies or come from another realm.
 */
import { existsSync, readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Kv } from '../../../client/index.ts';
import { freePorts } from '../../support/free-ports.ts';
import { freshRoutes, nextProgram } from './next-program.ts';
import { Project, setUpMsMax } from './project.ts';
import {
  handlerResults,
  socketResults,
  guide,
  post,
  startDatabase,
  startServer,
  writeHandler,
  type Closers,
} from './web-program.ts';

const offline = {
  NEXT_TELEMETRY_DISABLED: '1',
  // Otherwise the build may ask a registry for the compilers of other platforms.
  NEXT_IGNORE_INCORRECT_LOCKFILE: '1',
};

export function testNext(version: string, react: string): void {
  const closers: Closers = [];
  let project: Project, kv: Kv, url: string;

  beforeAll(async () => {
    project = new Project();
    closers.push(() => project.remove());
    await project.install(
      'kvorum',
      'kvorum-web',
      `next@${version}`,
      `react@${react}`,
      `react-dom@${react}`,
    );
    project.write(nextProgram(version));
    await writeHandler(project);
    const database = await startDatabase(closers);
    kv = database.kv;
    await kv.set(['price'], 'built');
    const env = { ...offline, ...database.env };
    await project.run('next', ['build'], env);
    const port = String((await freePorts(1))[0]);
    url = `http://127.0.0.1:${port}`;
    const args = ['start', '--hostname', '127.0.0.1', '--port', port];
    await startServer(project, { command: 'next', args, url, env }, closers);
  }, setUpMsMax);
  afterAll(async () => {
    for (const close of closers.toReversed()) await close();
  });

  async function shown(path: string): Promise<string> {
    const text = await (await fetch(`${url}/${path}`)).text();
    return /\[\[([\w,]*)]]/.exec(text)?.[1] ?? text;
  }

  function cachedCount(): number {
    const folder = project.file('.next/cache/fetch-cache');
    return existsSync(folder) ? readdirSync(folder).length : 0;
  }

  async function expectFresh(path: string): Promise<void> {
    for (const price of ['1', '2', '3', '4']) {
      await kv.set(['price'], price);
      expect(await shown(path)).toBe(price);
    }
  }

  test("the guide's route handler, page and middleware work", async () => {
    expect(guide).toContain(version);
    expect(await post(`${url}/like`)).toMatchObject({ value: 1 });
    expect(await shown('likes')).toContain('1 likes');
    expect(await kv.queue('visits').peek()).toMatchObject([
      { value: { url: expect.stringContaining('/likes') as unknown } },
    ]);
  });

  test('in middleware, each method and value is as with sockets', async () => {
    expect(await handlerResults(`${url}/middleware`)).toEqual(await socketResults(kv));
  });

  test.each(Object.keys(freshRoutes))('%s is fresh, and stores no response', async (name) => {
    await expectFresh(dirname(name));
    expect(cachedCount()).toBe(0);
  });

  test('a render reads its own write', async () => {
    expect([await shown('twice'), await shown('twice')]).toEqual([',1,1', '1,2,2']);
  });

  test('a static page keeps the value of the build, unless it is regenerated', async () => {
    await kv.set(['price'], 'later');
    for (const path of ['static', 'main-static', 'regenerated'])
      expect(await shown(path)).toBe('built');
    await expect.poll(() => shown('regenerated')).toBe('later');
  });

  test('what Next.js throws in a write or in a token function stops the render', async () => {
    expect([await shown('no-store-write'), await shown('no-store-write')]).toEqual(['1', '2']);
    expect((await fetch(`${url}/signed-out`)).url).toBe(`${url}/static`);
  });

  // Next.js 14 cannot cache a request whose body is bytes.
  if (version.startsWith('14.')) return;

  test('force-cache caches the get of each key, and no write', async () => {
    await kv.atomic().set([1], 'a').set([1.5], 'b').commit();
    expect(await shown('cached')).toBe('a,b,1');
    await expect.poll(cachedCount).toBe(2);
    await kv.set([1], 'c');
    expect(await shown('cached')).toBe('a,b,2');
  });

  test('reads are fresh even if Next.js stores their responses', async () => {
    const before = cachedCount();
    await expectFresh('visible');
    await expect.poll(cachedCount).toBeGreaterThan(before);
  });
}
