import { expect, test } from 'vitest';
import { NoLeaderError } from '../../../api/index.ts';
import { hashToken } from '../../../cmd/access-token.ts';
import { FileTokens } from '../../../cmd/serve/file-tokens.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { FakeIo } from '../fake-io.ts';
import { captureLog } from '../single-node.ts';

const next = 'the-next-token-of-the-file';

async function start() {
  const clock = new ManualClock();
  const input = new FakeIo();
  const { logger, lines } = captureLog();
  const { files } = input;
  files.set('admin', 'the-first-admin-token').set('full', 'the-first-full-token');
  const config = {
    adminTokenFile: 'admin',
    adminTokenHashes: [hashToken('the-first-admin-token')],
    tokenFile: 'full',
    tokenHashes: [hashToken('the-first-full-token')],
  };
  const cluster = { hasLeader: true };
  const created: string[][] = [];
  const tokens = new FileTokens(config, {
    clock,
    logger,
    input,
    unusable: new Set(),
    ensure: async ({ id, hash, tokenKind }) => {
      if (!cluster.hasLeader) throw new NoLeaderError();
      created.push([tokenKind, hash]);
      return await Promise.resolve(id);
    },
  });
  await clock.advance(2500);
  expect(created.splice(0)).toHaveLength(2);
  return { clock, files, lines, cluster, created, tokens };
}

test.each(['admin', 'full'])(
  'a new %s token is created once, also beside the old one',
  async (kind) => {
    const { clock, files, lines, created } = await start();
    files.set(kind, `\uFEFF${next}\r\nthe-first-${kind}-token\r\n`);
    await clock.advance(10_000);
    expect(created).toEqual([[kind, hashToken(next)]]);
    expect(lines.join('')).not.toContain(next);
  },
);

test.each(['', 'short', `${next}\nshort`, `${next}1\n${next}2\n${next}3`, undefined])(
  'a file with %j changes nothing, and does not block the other',
  async (text) => {
    const { clock, files, lines, created } = await start();
    if (text === undefined) files.delete('admin');
    else files.set('admin', text);
    files.set('full', next);
    await clock.advance(10_000);
    expect(created).toEqual([['full', hashToken(next)]]);
    expect(lines.filter((line) => line.includes('are unusable'))).toHaveLength(1);
  },
);

test('half a token is not created', async () => {
  const { clock, files, created } = await start();
  files.set('admin', next.slice(0, 15));
  await clock.advance(1000);
  files.set('admin', next);
  await clock.advance(5000);
  expect(created).toEqual([['admin', hashToken(next)]]);
});

test('a token in both files is an admin token, although the other file changed first', async () => {
  const { clock, files, created } = await start();
  files.set('full', next);
  await clock.advance(1000);
  files.set('admin', next);
  await clock.advance(5000);
  expect(created).toEqual([['admin', hashToken(next)]]);
});

test('without a leader only the latest token waits, and none after a stop', async () => {
  const { clock, files, cluster, created, tokens } = await start();
  cluster.hasLeader = false;
  for (const text of ['a-token-by-mistake', next]) {
    files.set('admin', text);
    await clock.advance(3000);
  }
  expect(tokens.isCreating(hashToken(next))).toBe(true);
  cluster.hasLeader = true;
  await clock.advance(3000);
  tokens.stop();
  files.set('admin', 'a-token-after-the-stop');
  await clock.advance(3000);
  expect(created).toEqual([['admin', hashToken(next)]]);
});
