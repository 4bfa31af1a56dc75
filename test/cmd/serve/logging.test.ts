import { expect, test } from 'vitest';
import type { LogLevel } from '../../../cmd/config/config.ts';
import { createLogger } from '../../../cmd/serve/logging.ts';

function capture(level: LogLevel): {
  readonly logger: ReturnType<typeof createLogger>;
  readonly lines: readonly string[];
} {
  const lines: string[] = [];
  const logger = createLogger({
    level,
    write: (line) => {
      lines.push(line);
    },
  });
  return { logger, lines };
}

test('a line is one JSON object: level by name, ISO time, fields, message', () => {
  const { logger, lines } = capture('info');
  logger.child({ node: 'n1' }).info({ term: 3 }, 'role changed');
  const [line = ''] = lines;
  expect(line.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/, 'TIME')).toBe(
    '{"level":"info","time":"TIME","node":"n1","term":3,"msg":"role changed"}\n',
  );
});

test('lines below the level are dropped, also by child loggers', () => {
  const { logger, lines } = capture('warn');
  for (const log of [logger, logger.child({})]) {
    log.debug({}, 'debug');
    log.info({}, 'info');
    log.warn({}, 'warn');
    log.error({}, 'error');
  }
  const levels = lines.map((line) => /"level":"(\w+)"/.exec(line)?.[1]);
  expect(levels).toEqual(['warn', 'error', 'warn', 'error']);
});

test('audit lines are written at every level, also by child loggers', () => {
  const { logger, lines } = capture('error');
  logger.child({ node: 'n1' }).audit?.({ action: 'backup.stop' }, 'administrative action');
  expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
    { level: 'audit', node: 'n1', action: 'backup.stop' },
  ]);
});

test('an error is shown with its message, code and stack', () => {
  const { logger, lines } = capture('error');
  logger.error({ err: Object.assign(new Error('disk gone'), { code: 'EIO' }) }, 'fatal error');
  expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
    { err: { message: 'disk gone', code: 'EIO' }, msg: 'fatal error' },
  ]);
  expect(lines[0]).toMatch(/"stack":"[^"]*logging\.test/);
});

test("an error that includes its cause's message does not repeat it", () => {
  const { logger, lines } = capture('error');
  const cause = new Error('disk gone');
  logger.error({ err: new Error(`cannot write: ${cause.message}`, { cause }) }, 'fatal error');
  expect(JSON.parse(lines[0] ?? '')).toMatchObject({
    err: { message: 'cannot write: disk gone', cause: { message: 'disk gone' } },
  });
});
