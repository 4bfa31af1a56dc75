/** Completes command lines in the program itself, and through its scripts in each shell that is installed. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { immediateClock } from '../../support/immediate-clock.ts';
import { FakeClient } from '../fake-client.ts';
import { runCommand } from '../run-command.ts';

async function kvorum(...args: readonly string[]) {
  const deps = { clock: immediateClock, openClient: () => new FakeClient() };
  const { code, stdout } = await runCommand(args, deps);
  expect(code).toBe(0);
  return stdout;
}

const candidatesOf = (line: string) => kvorum('__complete', ...line.split(' '));

test.each([
  ['', 'cluster', 'remove'],
  ['--endpoint kv cluster ', 'transfer-leader', 'get'],
  ['help cluster ', 'remove', 'status'],
  ['cluster remove -', '--dry-run', '--learner'],
  ['cluster remove n1 --', '--endpoint', 'n1'],
  ['status --output ', 'ndjson', '--quiet'],
  ['start --log-level=d', 'debug', '--name'],
  ['start --learner ', 'false', '--name'],
  ['start --learner --', '--join', 'false'],
  ['start --config ', 'files', 'words'],
  ['up --dir=', 'directories', 'words'],
  ['completion ', 'fish', 'status'],
  ['completion fish ', 'words', 'fish'],
  ['kv get -- -', 'words', '--output'],
])('%j offers %s, but not %s', async (line, offered, absent) => {
  const words = (await candidatesOf(line)).split('\n').map((each) => each.split('\t')[0]);
  expect(words).toContain(offered);
  expect(words).not.toContain(absent);
});

/** Each prints the word that Tab gives at the end of $LINE. Only zsh needs a terminal for that. */
const drivers = {
  bash: `source ./script; COMP_LINE=$LINE COMP_POINT=\${#LINE}; _kvorum kvorum "\${LINE##*[ =]}"; echo "\${COMPREPLY[@]}"`,
  fish: 'source ./script; complete -C "$LINE" | cut -f1',
  zsh: `zmodload zsh/zpty; zpty shell zsh -f -i
    zpty -w shell 'autoload compinit; compinit -u -D; source ./script; show() { print -r -- $BUFFER > line; exit }; zle -N show; bindkey "^T" show; echo RE""ADY'
    zpty -r shell out '*READY*'; zpty -wn shell "$LINE"$'\\t\\C-T'
    while zpty -r shell out; do :; done; cat line`,
};

describe.for(['bash', 'zsh', 'fish'] as const)('in %s', (shell) => {
  const isMissing = spawnSync(shell, ['-c', 'true']).error !== undefined;

  test.for([
    ['--endpoint h:1 cluster tr', 'transfer-leader'],
    ['status --output=nd', 'ndjson'],
    ['completion ', 'bash'],
    ['start --config no', 'node.yaml'],
    ['up --dir=no', 'nodes'],
  ] as const)('%j', async ([line, word], { skip }) => {
    skip(isMissing, `${shell} is not installed`);
    const cwd = mkdtempSync(join(tmpdir(), 'kvorum-completion-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    mkdirSync(join(cwd, 'bin'));
    if (word === 'nodes') mkdirSync(join(cwd, 'nodes'));
    writeFileSync(join(cwd, 'node.yaml'), '');
    writeFileSync(join(cwd, 'script'), await kvorum('completion', shell));
    // The program's reply is recorded, because starting it for every Tab is slow. One candidate makes zsh insert it.
    writeFileSync(join(cwd, 'reply'), (await candidatesOf(line)).replace('zsh\t\nfish\t\n', ''));
    const program = `#!/bin/sh\n[ "$*" = '__complete ${line}' ] && cat reply\n`;
    writeFileSync(join(cwd, 'bin/kvorum'), program, { mode: 0o755 });
    const env = {
      PATH: `${cwd}/bin:/usr/local/bin:/usr/bin:/bin`,
      HOME: cwd,
      LINE: `kvorum ${line}`,
      TERM: 'vt100',
    };
    const printed = execFileSync(shell, ['-c', drivers[shell]], {
      cwd,
      env,
      encoding: 'utf8',
      timeout: 20_000,
    });
    expect(printed.trim().replace(/\/$/, '').split(/[ =]/).at(-1)).toBe(word);
  });
});
