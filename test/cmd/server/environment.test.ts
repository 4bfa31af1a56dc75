import { parseEnv } from 'node:util';
import { expect, test } from 'vitest';
import { nodeVariablesOf, updateEnvironment } from '../../../cmd/server/environment.ts';
import { FakeIo } from '../fake-io.ts';

const keys = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'a/b+c' };

const update = (before, options) => updateEnvironment(before, options, new FakeIo());

async function withFile(content, before = '') {
  const io = new FakeIo();
  io.files.set('keys', content);
  return await updateEnvironment(before, { credentials: 'keys', usesS3: true }, io);
}

test.each([
  'AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=a/b+c',
  '\uFEFF# keys\r\nexport AWS_ACCESS_KEY_ID="id"\r\nexport AWS_SECRET_ACCESS_KEY=a/b+c \r\n',
  '[default]\naws_access_key_id = id\naws_secret_access_key = a/b+c\n',
  Buffer.from('\uFEFFAWS_ACCESS_KEY_ID=id\r\nAWS_SECRET_ACCESS_KEY=a/b+c', 'utf16le'),
])('reads credentials as people save them: %#', async (content) => {
  expect(parseEnv(await withFile(content))).toEqual(keys);
});

test.each([
  ['Access key ID,Secret access key\nid,a-secret', 'has no AWS_* variable'],
  ['[a]\naws_access_key_id = 1\n[b]\naws_access_key_id = a-secret', 'several profiles'],
  ['AWS_ACCESS_KEY_ID=id\na-secret==', 'not NAME=VALUE'],
])('refuses %j, and quotes nothing of it', async (content, message) => {
  const error = await withFile(content).catch(String);
  expect(error).toContain(message);
  expect(error).not.toContain('a-secret');
});

test('a new key drops the old session token, and keeps the other variables', async () => {
  const before = 'AWS_REGION=a\nAWS_SESSION_TOKEN=old\nAWS_ACCESS_KEY_ID=old\n';
  const after = await withFile('AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=a/b+c', before);
  expect(parseEnv(after)).toEqual({ ...keys, AWS_REGION: 'a' });
});

test('an alarm is set, kept and removed, and is no variable of the node', async () => {
  const both = await update('A=1\n', { alert: 'https://a.example/#1', ping: 'http://b.example' });
  expect(nodeVariablesOf(both)).toEqual({ A: '1' });
  expect(await update(both, { ping: false })).toBe(
    "A=1\nKVORUM_ALERT_URL='https://a.example/#1'\n",
  );
  await expect(update('', { alert: 'ntfy.sh/topic' })).rejects.toThrow('begins with https://');
});
