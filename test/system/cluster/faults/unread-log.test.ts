/** The logger of a real process, whose standard error nobody reads. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';

const logging = new URL('../../../../dist/cmd/serve/logging.js', import.meta.url);
const script = `
  const { createLogger, droppedLogLines } = await import(process.argv[1]);
  const logger = createLogger({ level: 'info' });
  for (let line = 0; line < 6000; line++) logger.info({}, 'x'.repeat(1000));
  console.log(droppedLogLines());
  process.exit(7);`;

test('a process logs on, counts what it drops, and exits', async () => {
  const child = spawn(process.execPath, ['--input-type=module', '--eval', script, logging.href]);
  onTestFinished(() => void child.kill('SIGKILL'));
  const [dropped] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  expect(Number(dropped)).toBeGreaterThan(0);
  expect(child.exitCode).toBe(7);
});
