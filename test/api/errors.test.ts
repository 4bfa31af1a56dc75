/** Compares docs/reference/errors.md with the sources: the codes, and the status, outcome and exit code of each. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { status } from '@grpc/grpc-js';
import { describe, expect, test } from 'vitest';
import { asLogIndex, asTerm } from '../../base/brand.ts';
import type { KvorumError } from '../../base/errors.ts';
import { describeFailure } from '../../cmd/cli/errors.ts';
import { exitCodeOfNode } from '../../cmd/exit-codes.ts';
import { LogContradictedError } from '../../raft/errors.ts';
import { MembershipDecodeError } from '../../raft/core/membership/membership.ts';
import { KvorumCallError } from '../../client/core/errors.ts';
import {
  AlreadyExistsError,
  AnswerTooLargeError,
  BackupTargetError,
  BlobGoneError,
  CatalogFullError,
  DatabaseNotFoundError,
  PermissionDeniedError,
  TokenNotFoundError,
  UnauthenticatedError,
  DeadlineExceededError,
  ChangesOffError,
  DiskFullError,
  DivergedError,
  InvalidRequestError,
  LimitExceededError,
  LearnerBehindError,
  MemberNotFoundError,
  MembershipBusyError,
  MembershipChangedError,
  MutationRejectedError,
  NodeEndedError,
  NodeUnreachableError,
  NoLeaderError,
  NotABlobError,
  NotLeaderError,
  OutcomeUnknownError,
  OverloadedError,
  SessionExpiredError,
  SessionMisuseError,
  SessionStaleError,
  SlowReaderError,
  StoppingError,
  TooStaleError,
  TransferFailedError,
  UpgradeRequiredError,
  WouldLoseQuorumError,
  WrongClusterError,
} from '../../api/errors.ts';
import { BootstrapError } from '../../api/peer-errors.ts';
import { decodeFailureDetail, encodeFailure } from '../../rpc/codec/status.ts';
import {
  CorruptionError,
  IoError,
  LockedError,
  NewerVersionError,
  ViewEndedError,
  WrongOwnerError,
} from '../../storage/errors.ts';

const root = join(import.meta.dirname, '../..');

/** Returns the cells of each table row that starts with a code. */
function codeRows(text: string): readonly (readonly string[])[] {
  return text
    .split('\n')
    .filter((line) => /^\| `[A-Z_]+` \|/.test(line))
    .map((line) =>
      line
        .split('|')
        .slice(1, -1)
        .map((cell) => cell.trim().replaceAll('`', '')),
    );
}

/** Returns the error codes that source text assigns in class fields and properties. */
function codesIn(text: string): readonly string[] {
  return [...text.matchAll(/\bcode(?::| =) '([^']+)'/g)].map(([, code = '']) => code);
}

function sourcesUnder(folder: string): readonly string[] {
  return readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .map((path) => readFileSync(join(root, folder, path), 'utf8'));
}

const rows = codeRows(readFileSync(join(root, 'docs/reference/errors.md'), 'utf8'));

describe('docs/reference/errors.md', () => {
  test('lists exactly the codes of the sources', () => {
    const folders = [
      'api',
      'base',
      'client',
      'cmd',
      'net',
      'node',
      'raft',
      'rpc',
      'service',
      'storage',
    ];
    const sources = folders.flatMap(sourcesUnder);
    const inSources = new Set(sources.flatMap(codesIn));
    expect(inSources.size).toBeGreaterThan(20);
    expect(new Set(rows.map(([code]) => code))).toEqual(inSources);
  });

  const statusNames: Readonly<Record<number, string>> = status;
  const errors = [
    new InvalidRequestError(''),
    new LimitExceededError(''),
    new MutationRejectedError(''),
    new NoLeaderError(),
    new StoppingError(),
    new ViewEndedError(''),
    TooStaleError.tooOld(undefined, 1),
    new OverloadedError(''),
    new DiskFullError(''),
    new AnswerTooLargeError(''),
    new SlowReaderError(''),
    new DivergedError(),
    new NodeEndedError('', 'not-applied'),
    new NodeEndedError('', 'unknown'),
    new ChangesOffError(),
    new UpgradeRequiredError(2, 1),
    new NotABlobError(''),
    new BlobGoneError(''),
    new BackupTargetError(''),
    new SessionExpiredError(),
    new SessionStaleError(),
    new SessionMisuseError(''),
    new OutcomeUnknownError(''),
    new DeadlineExceededError('not-applied'),
    new DeadlineExceededError('unknown'),
    new LearnerBehindError(''),
    new MemberNotFoundError(''),
    new MembershipBusyError(''),
    new MembershipChangedError(''),
    new NodeUnreachableError(''),
    new NotLeaderError(''),
    new WrongClusterError(''),
    new TransferFailedError('', 'not-applied'),
    new TransferFailedError('', 'unknown'),
    new WouldLoseQuorumError(''),
    new UnauthenticatedError(''),
    new PermissionDeniedError(''),
    new DatabaseNotFoundError(''),
    new TokenNotFoundError(''),
    new AlreadyExistsError(''),
    new CatalogFullError(''),
    new TypeError('a bug'),
  ];

  test('gives the status, outcome, retry flag and exit code of every gRPC error', () => {
    const actual = errors.map((error) => {
      const { grpcCode, details, message } = encodeFailure(error, undefined);
      const detail = decodeFailureDetail(details);
      if (detail === undefined) throw new Error('no details');
      const { code, outcome, retryable } = detail;
      const thrown = new KvorumCallError(message, { ...detail, grpcCode, endpoint: '' });
      const { exitCode } = describeFailure(thrown, { writes: true });
      return [code, statusNames[grpcCode], outcome, retryable ? 'yes' : 'no', String(exitCode)];
    });
    const documented = rows.filter((row) => row.length === 6);
    expect(new Set(expand(documented))).toEqual(new Set(actual));
  });

  test('gives the exit code of every error that stops a node', () => {
    const id = { index: asLogIndex(1), term: asTerm(1) };
    const contradiction = { committed: id, sent: id };
    const fatal: KvorumError[] = [
      new CorruptionError(''),
      new LogContradictedError(contradiction, undefined),
      new NewerVersionError(''),
      new MembershipDecodeError(''),
      new IoError('', { path: '' }),
      new LockedError(''),
      new WrongOwnerError(''),
      new BootstrapError(''),
    ];
    const documented = rows.filter((row) => row.length === 4).map(([code, , exit]) => [code, exit]);
    expect(documented).toEqual(fatal.map((error) => [error.code, String(exitCodeOfNode(error))]));
  });
});

/** Drops the description, and splits a row with the outcome "either" into one row per outcome. */
function expand(documented: readonly (readonly string[])[]): readonly (readonly string[])[] {
  return documented.flatMap(([code = '', grpc = '', outcome = '', retry = '', exit = '']) =>
    outcome === 'either'
      ? ['not-applied', 'unknown'].map((one, at) => [
          code,
          grpc,
          one,
          retry,
          exit.split(' or ')[at] ?? '',
        ])
      : [[code, grpc, outcome, retry, exit]],
  );
}

test('the parsers find codes in source text and in table rows', () => {
  expect(codesIn("readonly code = 'NEW_ONE';\n  code: 'OTHER_ONE',")).toEqual([
    'NEW_ONE',
    'OTHER_ONE',
  ]);
  expect(codeRows('| `A_B` | `x` | no |\n| plain | row |\n')).toEqual([['A_B', 'x', 'no']]);
});
