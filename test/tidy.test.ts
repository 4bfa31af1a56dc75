/**
 * Checks the repository's imports, banned text and documents. Each rule also runs on a bad sample, to
 * show that it can fail.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readTree } from './support/read-tree.ts';
import * as rules from './support/tidy-rules.ts';
import type { Tree } from './support/tidy-rules.ts';

const root = join(import.meta.dirname, '..');
const tree = readTree();

function sample(files: Readonly<Record<string, string>>): Tree {
  return new Map(Object.entries(files));
}

/** Builds the import at run time, so that the rules do not mistake it for an import of this file. */
function importing(specifier: string): string {
  return `import { x } from '${specifier}';\n`;
}

/** Each rule with a sample that it must reject for `reason`. */
const table: readonly {
  readonly name: string;
  readonly rule: (tree: Tree) => readonly string[];
  readonly bad: Tree;
  readonly reason: string;
}[] = [
  {
    name: 'every folder with code has import rules',
    rule: rules.unknownFolders,
    bad: sample({ 'utils/strings.ts': '' }),
    reason: 'without import rules',
  },
  {
    name: 'folders import only the folders allowed to them',
    rule: rules.forbiddenImports,
    bad: sample({ 'raft/node.ts': importing('../storage/index.ts'), 'storage/index.ts': '' }),
    reason: 'raft may not import storage',
  },
  {
    name: 'the portable client imports only the contract',
    rule: rules.unportableClient,
    bad: sample({ 'client/kv.ts': importing('./a.ts'), 'client/a.ts': importing('node:v8') }),
    reason: 'must be portable',
  },
  {
    name: 'the portable client uses no global of Node.js',
    rule: rules.unportableClient,
    bad: sample({ 'client/kv.ts': 'Buffer.of(1);' }),
    reason: 'a global of Node.js',
  },
  {
    name: 'no value is boxed with new',
    rule: rules.realmBoundCode,
    bad: sample({ 'api/a.ts': 'new Object(value);' }),
    reason: 'use base/realms.ts',
  },
  {
    name: 'built-in objects are recognized in any realm',
    rule: rules.realmBoundCode,
    bad: sample({ 'rpc/a.ts': 'response instanceof Promise;' }),
    reason: 'use base/realms.ts',
  },
  {
    name: 'no decision depends on the words of a message',
    rule: rules.parsedMessages,
    bad: sample({
      'node/a.ts': `error.message.includes('a'); /a/.test(end.reason); reasonOf(error).startsWith('a');
        rejection === 'was removed'; message.replace(/, run: .*/, '');`,
    }),
    reason: 'parses 5 messages, not 0',
  },
  {
    name: 'imported files exist',
    rule: rules.forbiddenImports,
    bad: sample({ 'raft/node.ts': importing('./nothing.ts') }),
    reason: 'does not exist',
  },
  {
    name: 'other folders are imported through their index',
    rule: rules.indexBypasses,
    bad: sample({ 'rpc/a.ts': importing('../storage/kv/reader.ts'), 'storage/kv/reader.ts': '' }),
    reason: 'bypassing its index.ts',
  },
  {
    name: 'a folder does not import its own index',
    rule: rules.indexBypasses,
    bad: sample({ 'raft/node.ts': importing('./index.ts'), 'raft/index.ts': '' }),
    reason: "its own folder's index",
  },
  {
    name: 'there are no import cycles',
    rule: rules.importCycles,
    bad: sample({ 'raft/a.ts': importing('./b.ts'), 'raft/b.ts': importing('./a.ts') }),
    reason: 'import cycle: raft/a.ts -> raft/b.ts -> raft/a.ts',
  },
  {
    name: 'the subfolders of storage/kv import downward',
    rule: rules.upwardKvImports,
    bad: sample({ 'storage/kv/model/a.ts': importing('../catalog/slots.ts') }),
    reason: 'model is below catalog',
  },
  {
    name: 'every subfolder of storage/kv has a place in the order',
    rule: rules.upwardKvImports,
    bad: sample({ 'storage/kv/new/a.ts': '' }),
    reason: 'no place in kvOrder',
  },
  {
    name: 'only storage knows the old cluster versions',
    rule: rules.oldVersionsOutsideStorage,
    bad: sample({ 'service/a.ts': 'const hasUsage = version >= oldVersions.usage;' }),
    reason: 'only storage/ may know',
  },
  {
    name: 'every cited rule is defined',
    rule: rules.undefinedRules,
    bad: sample({ 'docs/internals/rules.md': '- **E-1** A rule.', 'a.ts': '// (E-1), (E-2)' }),
    reason: 'a.ts cites E-2',
  },
  {
    name: 'folders import only the packages allowed to them',
    rule: rules.forbiddenPackages,
    bad: sample({ 'storage/kv/reader.ts': importing('classic-level') }),
    reason: 'may not use the package classic-level',
  },
  {
    name: 'folders import only the built-ins allowed to them',
    rule: rules.forbiddenBuiltins,
    bad: sample({ 'raft/core/core.ts': importing('node:fs/promises') }),
    reason: 'may not use node:fs',
  },
  {
    name: 'every allowed import is used',
    rule: rules.unusedAllowances,
    bad: sample({ 'raft/node.ts': '' }),
    reason: 'raft -> raft/core is allowed but never used',
  },
  {
    name: 'no unfinished work is left in the text',
    rule: rules.bannedText,
    bad: sample({ 'base/a.ts': ['// FIX', 'ME later'].join('') }),
    reason: 'unfinished work',
  },
  {
    name: 'a task names its issue',
    rule: rules.bannedText,
    bad: sample({ 'base/a.ts': ['// TO', 'DO: later'].join('') }),
    reason: 'without an issue number',
  },
  {
    name: 'type errors are never suppressed',
    rule: rules.bannedText,
    bad: sample({ 'base/a.ts': ['// @ts', '-ignore'].join('') }),
    reason: 'suppressed type error',
  },
  {
    name: 'the pure core is synchronous',
    rule: rules.bannedText,
    bad: sample({ 'raft/core/core.ts': 'export async function tick() {}' }),
    reason: 'asynchronous code in the pure core',
  },
  {
    name: 'the CLI and the client load no server packages at startup',
    rule: rules.eagerServerImports,
    bad: sample({
      'cmd/main.ts': importing('../rpc/index.ts'),
      'rpc/index.ts': importing('classic-level'),
    }),
    reason: 'cmd/main.ts loads classic-level',
  },
  {
    name: 'each document has one first-level heading',
    rule: rules.wrongHeadings,
    bad: sample({ 'docs/a.md': '# One\n\n# Two\n' }),
    reason: 'has 2 first-level headings',
  },
  {
    name: 'links between documents resolve',
    rule: rules.brokenLinks,
    bad: sample({ 'docs/a.md': '# One\n\n[gone](./b.md)\n' }),
    reason: 'which does not exist',
  },
  {
    name: 'tsconfig.json covers every TypeScript file',
    rule: rules.outsideTsconfig,
    bad: sample({ 'tsconfig.json': '{ "include": ["base"] }', 'other/a.ts': '' }),
    reason: 'is not covered',
  },
  {
    name: 'no condition lists kinds of mutations',
    rule: rules.listedMutationKinds,
    bad: sample({ 'client/a.ts': "const replaces = kind === 'set' || kind === 'delete';" }),
    reason: 'use mutationTraits',
  },
];

describe('the tree', () => {
  test.each(table)('$name', ({ rule }) => {
    expect(rule(tree)).toEqual([]);
  });

  test('includes every file that git tracks', () => {
    const git = spawnSync('git', ['ls-files', '-z'], { cwd: root, encoding: 'utf8' });
    // A source archive has no repository, and its machine may have no git.
    const tracked = git.status === 0 ? git.stdout.split('\0').slice(0, -1) : [];
    const listed = ['package.json', '.ci/run', 'test/support/tidy-rules.ts', ...tracked];
    expect(tree.size).toBeGreaterThan(20);
    expect(listed.filter((path) => !tree.has(path))).toEqual([]);
  });
});

describe('each rule rejects its bad sample', () => {
  test.each(table)('$name', ({ rule, bad, reason }) => {
    expect(rule(bad).join('\n')).toContain(reason);
  });
});

describe('imports are found', () => {
  test.each([
    ['over several lines', "import {\n  a,\n  b,\n} from './x.ts';", './x.ts'],
    ['when only types are imported', "import type { A } from './x.ts';", './x.ts'],
    ['when re-exported', "export { a } from './x.ts';", './x.ts'],
    ['for side effects', "import './x.ts';", './x.ts'],
    ['when dynamic', ['const x = await import(', "'./x.ts');"].join(''), './x.ts'],
  ])('%s', (_, text, specifier) => {
    expect(rules.importsOf(text)).toEqual([specifier]);
  });

  test('but not in comments', () => {
    expect(rules.importsOf("/* import a from './x.ts'; */\n// import './y.ts';\n")).toEqual([]);
  });
});
