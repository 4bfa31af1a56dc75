import { expect, test } from 'vitest';
import { findBug } from '../../../chaos/cluster/find-bug.ts';
import type { NodeEnd } from '../../../chaos/cluster/find-bug.ts';

const fatal = 'fatal error, the node stops';
const line = (msg: string, err?: object): string =>
  `${JSON.stringify({ level: 'error', err, msg })}\n`;
const exited: NodeEnd = { code: 1, signal: null, asked: undefined, diskErrors: new Set() };
const spoiled: NodeEnd = { ...exited, diskErrors: new Set(['EIO']) };
const killed: NodeEnd = { ...exited, code: null, signal: 'SIGKILL' };
const stopped: NodeEnd = { ...exited, code: 0, asked: 'SIGTERM' };
const diskError = { type: 'IoError', code: 'IO', message: 'EIO' };
const broken = { type: 'InvariantError', message: 'two at a time' };
const started = '{"level":"info","msg":"node started"}\n';
const trace = `file:///dist/a.js:7
  throw new TypeError('x is not a function');

TypeError: x is not a function
    at file:///dist/a.js:7:9

Node.js v20.20.0
`;

test.each<[string, string, NodeEnd]>([
  ['a disk that failed', line(fatal, diskError), spoiled],
  ['a port that is still taken', line('the node cannot start', { code: 'EADDRINUSE' }), exited],
  ['a kill by the run', '', { ...killed, asked: 'SIGKILL' }],
  ['a death in the middle of a write', '', { ...killed, diskErrors: new Set(['torn']) }],
  ['a stop in order', '{"level":"info","msg":"stopped"}\n', stopped],
])('%s is no bug', (_, log, end) => {
  expect(findBug(`${started}${log}`, end)).toBeUndefined();
});

test.each<[string, string, NodeEnd, string]>([
  ['a broken invariant', line(fatal, broken), exited, 'two at a time'],
  ['one at the start', line('the node cannot start', broken), exited, 'two at a time'],
  ['one while it stops', line('stopping failed', broken), { ...stopped, code: 1 }, 'two at a time'],
  ['one before an error of the disk', line(fatal, broken) + line(fatal, diskError), spoiled, 'two'],
  ['an error of a disk that nobody spoiled', line(fatal, diskError), exited, 'EIO'],
  [
    'another error of a spoiled disk',
    line(fatal, { ...diskError, message: 'EBADF' }),
    spoiled,
    'EBADF',
  ],
  ['a wrong call', line(fatal, { code: 'ERR_INVALID_ARG_TYPE', message: 'no path' }), exited, 'no'],
  ['an error that nobody caught', trace, exited, 'TypeError: x is not a function'],
  ['an end without a reason', '', exited, 'its log does not say why'],
  ['an end that nobody wanted', '', { ...exited, code: 0 }, 'nobody had told it to'],
  ['a kill by somebody else', '', killed, 'somebody else killed it'],
  ['a kill while it stops', '', { ...killed, asked: 'SIGTERM' }, 'somebody else killed it'],
  ['a crash', '', { ...killed, signal: 'SIGSEGV' }, 'no signal'],
  ['a stop that hangs', line('stopping took too long'), { ...stopped, code: 1 }, 'took too long'],
  ['a stop that fails', line('stopping failed', diskError), { ...stopped, code: 9 }, 'EIO'],
  [
    'a signal that it does not heed',
    '',
    { ...stopped, code: null, signal: 'SIGTERM' },
    'no signal',
  ],
])('%s is a bug', (_, log, end, bug) => {
  expect(findBug(`${started}${log}`, end)).toContain(bug);
});

test('a process that has hardly begun may end by the signal to stop', () => {
  expect(findBug('', { ...stopped, code: null, signal: 'SIGTERM' })).toBeUndefined();
});
