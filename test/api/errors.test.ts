/** Generates the tables of docs/reference/errors.md from what each error code does, and checks the table's rules. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { status } from '@grpc/grpc-js';
import { expect, test } from 'vitest';
import { errorCodes } from '../../base/error-codes.ts';
import type { ErrorCode } from '../../base/error-codes.ts';
import { defineError } from '../../base/errors.ts';
import type { KvorumError } from '../../base/errors.ts';
import { KvorumCallError } from '../../client/core/errors.ts';
import { describeFailure } from '../../cmd/common/errors.ts';
import { exitCodeOfNode } from '../../cmd/exit-codes.ts';
import { decodeFailureDetail, encodeFailure } from '../../api/wire/index.ts';
import { Failure } from '../../rpc/json/failure.ts';
import { toErrorResponse } from '../../rpc/kvconnect/failures.ts';
import { failureOf } from '../../rpc/relay/failures.ts';
import { expectGenerated } from '../support/generated-docs.ts';

const root = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const page = 'docs/reference/errors.md';
const sources = 'api base client cmd net node raft rpc service storage'
  .split(' ')
  .flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.ts'))
      .map((path) => `${folder}/${path}`),
  );

/** Returns the rows of one table, each with an error for every outcome that it allows. */
function rowsOf(table: string) {
  const source = new RegExp(`const ${table} = .*?as const`, 's').exec(read('base/error-codes.ts'));
  return [...(source?.[0] ?? '').matchAll(/\/\*\* (.+) \*\/\n +(\w+):/g)].map(([, text, name]) => {
    const code = name as ErrorCode;
    const create = () => new (defineError('Error', code))('');
    const proven = Object.assign(create(), { outcome: 'not-applied' });
    return {
      code,
      text,
      errors: errorCodes[code][0] === 'either' ? [proven, create()] : [create()],
    };
  });
}

function tableOf(table: string, columns: Record<string, (error: KvorumError) => unknown>): string {
  const heading = ['Code', 'Cause and remedy', ...Object.keys(columns)];
  const rows = rowsOf(table).map(({ code, text, errors }) => [
    `\`${code}\``,
    text,
    ...Object.values(columns).map((cell) => [...new Set(errors.map(cell))].join(' or ')),
  ]);
  return [heading, heading.map(() => '---'), ...rows]
    .map((row) => `| ${row.join(' | ')} |`)
    .join('\n');
}

function received(error: unknown): KvorumCallError {
  const { grpcCode, details, message } = encodeFailure(error, undefined);
  const detail = decodeFailureDetail(details);
  if (detail === undefined) throw new Error('no details');
  return new KvorumCallError(message, { ...detail, grpcCode, endpoint: '' });
}

const grpcStatusOf = (error: unknown): string | undefined => status[received(error).grpcCode];
const exitOf = (error: KvorumError): number => describeFailure(error, { writes: true }).exitCode;

test('the page gives the status, outcome, retry flag and exit code of every error', async () => {
  expect(rowsOf('requestErrors').length).toBeGreaterThan(30);
  await expectGenerated(page, {
    requestErrors: tableOf('requestErrors', {
      'gRPC status': grpcStatusOf,
      'HTTP status (JSON)': (error) => Failure.of(failureOf(error)).status,
      'HTTP status (KV Connect)': (error) => toErrorResponse(error)?.response.status,
      Outcome: (error) => received(error).outcome,
      Retry: (error) => (received(error).retryable ? 'yes' : 'no'),
      Exit: (error) => exitOf(received(error)),
    }),
    clientErrors: tableOf('clientErrors', { Exit: exitOf }),
    fatalErrors: tableOf('fatalErrors', { Exit: exitCodeOfNode }),
    peerErrors: tableOf('peerErrors', {}),
  });
});

test('the page lists exactly the codes of the sources', () => {
  const assigned = sources.flatMap((path) => read(path).match(/(?<=\bcode(?::| =) ')[^']+/g) ?? []);
  const listed = read(page).match(/(?<=^\| `)[A-Z_]+(?=` \|)/gm) ?? [];
  expect(new Set([...listed, 'INTERNAL'])).toEqual(
    new Set([...assigned, ...Object.keys(errorCodes)]),
  );
});

test('a bug is reported as INTERNAL, with an unknown outcome', () => {
  const bug = new TypeError('a bug');
  expect(received(bug)).toMatchObject({ code: 'INTERNAL', outcome: 'unknown', retryable: false });
  expect([grpcStatusOf(bug), exitOf(received(bug))]).toEqual(['INTERNAL', 7]);
});

test.each(rowsOf('requestErrors'))('$code ends no node, and repeats no write', ({ errors }) => {
  for (const error of errors) {
    const httpStatus = toErrorResponse(error)?.response.status ?? 0;
    expect(httpStatus).toBeGreaterThanOrEqual(400);
    const isRetried = httpStatus >= 500 || grpcStatusOf(error) === 'UNAVAILABLE';
    expect(isRetried && error.outcome === 'unknown').toBe(false);
  }
});

test("a node's error classes come from the table", () => {
  const own = sources.filter((path) => read(path).includes(' extends KvorumError '));
  expect(own.filter((path) => !path.startsWith('client/'))).toEqual([
    'base/errors.ts',
    'storage/backup/errors.ts',
  ]);
});
