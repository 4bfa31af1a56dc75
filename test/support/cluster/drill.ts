/** A drill runs the `sh drill` blocks of a section of the manual on real nodes, and then compares the data. */
import { deepStrictEqual, ok } from 'node:assert';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { findBlocks, readSections, toLines, toScript } from '../manual.ts';
import { program, waitFor, type TestNode } from './cluster-process.ts';
import { expectData, type Data, type Host } from './drill-data.ts';

/** A key in capitals is an environment variable. Any other key is an example in the manual, such as an address. */
type Values = Readonly<Record<string, string>>;

/**
 * Runs the section's next block on each host in turn, and returns the last output. `/var/lib/kvorum` is the host's data
 * directory, and `systemctl` and `kvorum start` control the host's node. All blocks run in the directory of the first
 * host's cluster.
 */
type RunBlock = (hosts: TestNode | readonly TestNode[], values?: Values) => Promise<string>;

/** A node, and everything that the node must serve at the end. */
type Outcome = readonly [node: Host, expected: Data];

/** `doctor` exits with 11 or 12 if it has findings, as it does for every test cluster. */
const prelude = `set -u
kvorum() { "$NODE" "$PROGRAM" "$@" || { code=$?; case $1$code in doctor1[12]) ;; *) return $code;; esac; }; }
sudo() { if [ "$1" = -u ]; then shift 2; fi; "$@"; }
`;
const nodeCommand =
  /^(?:sudo )?(?:systemctl (?<action>start|stop) kvorum|kvorum start (?<flags>[^#]+))/;
/** A path, address or program that would reach beyond the test's own files and nodes. */
const outside = /(?:^|[\s="'])\/\w|s3:|:\d{4}\b|\b(?:ssh|scp|systemctl|u?mount)\b/;

/** `section` is a link such as `runbook.md#a-group-is-stale`. `follow` must run every block of that section. */
export async function drill(
  section: string,
  follow: (run: RunBlock) => Promise<Outcome>,
): Promise<void> {
  const [page = ''] = section.split('#');
  const blocks = findBlocks(readSections(page).get(section) ?? '', 'sh drill');
  ok(blocks.length > 0, `${section} has no "sh drill" block`);
  let cwd: string | undefined;
  const outcome = await follow(async (hosts, values = {}) => {
    const block = blocks.shift();
    ok(block, `${section} has no further block`);
    let output = '';
    for (const host of [hosts].flat()) {
      cwd ??= dirname(host.dataDirectory);
      const own = { '/var/lib/kvorum': host.dataDirectory, KVORUM_ENDPOINT: host.endpoint };
      output = await runBlock(toLines(block), host, { ...own, ...values }, cwd);
    }
    return output;
  });
  deepStrictEqual(blocks, [], `the drill left out blocks of ${section}`);
  await expectData(...outcome);
}

const isVariable = ([name]: [string, string]) => /^[A-Z][A-Z\d_]*$/.test(name);

async function runBlock(block: readonly string[], host: TestNode, values: Values, cwd: string) {
  const examples = Object.entries(values).filter((entry) => !isVariable(entry));
  const variables = Object.fromEntries(Object.entries(values).filter(isVariable));
  const pending: string[] = [];
  let output = '';
  for (const printed of block) {
    let [line, rest] = [printed, printed.replace(nodeCommand, '$<flags>').replace(/ #.*/, '')];
    for (const [example, value] of examples)
      [line, rest] = [line.replaceAll(example, value), rest.replaceAll(example, 'example')];
    ok(!outside.test(rest), `the drill has no value for an example in: ${printed}`);
    const control = nodeCommand.exec(line)?.groups;
    if (control === undefined) pending.push(line);
    else {
      output += await runInTerminal(pending.splice(0), variables, cwd);
      await (control['action'] === 'stop' ? stop(host) : start(host, control['flags']));
    }
  }
  return output + (await runInTerminal(pending, variables, cwd));
}

async function stop(host: TestNode): Promise<void> {
  if (!host.isRunning) return;
  host.process.signal('SIGTERM');
  await host.process.exited;
}

/** Printed flags replace the node's own. The node keeps only the name, directory and ports that the flags leave out. */
async function start(host: TestNode, flags: string | undefined): Promise<void> {
  ok(!host.isRunning, `${host.name} already runs`);
  const printed = flags?.trim().split(/ +/);
  const kept = ['--name', '--data', '--http', '--grpc', '--peer']
    .filter((flag) => printed?.includes(flag) !== true)
    .flatMap((flag) => host.args.filter((arg) => arg.startsWith(`${flag}=`)));
  if (printed !== undefined) host.args = ['start', ...kept, ...printed];
  const started = host.start();
  const hasStarted = () => !started.isRunning || started.hasStarted;
  await waitFor(`${host.name} to start`, hasStarted, 60_000).catch((error: unknown) => {
    throw new Error(host.log, { cause: error });
  });
  ok(started.isRunning, host.log);
}

/** Confirms each prompt, as an operator does. The terminal is util-linux's `script`. */
async function runInTerminal(lines: readonly string[], variables: Values, cwd: string) {
  if (lines.length === 0) return '';
  const child = spawn('script', ['-qfec', prelude + toScript(lines), '/dev/null'], {
    cwd,
    env: { ...variables, PATH: '/usr/bin:/bin', NODE: process.execPath, PROGRAM: program },
    timeout: 150_000,
  });
  let [output, confirmed] = ['', 0];
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
    for (; confirmed < output.split('[y/N]').length - 1; confirmed++) child.stdin.write('y\n');
  });
  const [code] = await once(child, 'close');
  output = stripVTControlCharacters(output).replaceAll('\r', '');
  ok(code === 0 && !child.killed, `${lines.join('\n')}\n\n${output}`);
  return output;
}
