/** Declares the `kv` commands that write. Their actions are in `kv-writes.ts` and `blobs.ts`. */
import { Command, Option } from 'commander';
import type { Clock } from '../../base/clock.ts';
import type { Run } from '../common/context.ts';
import {
  atomicHelp,
  blobHelp,
  deleteHelp,
  expiryHelp,
  incrementHelp,
  setHelp,
  sumHelp,
} from '../help.ts';
import { valueOf } from '../input/parsed.ts';
import { decodeText } from '../input/text.ts';
import { choiceOption } from '../common/choice-option.ts';
import type { CommandIo } from '../common/command-io.ts';
import { UsageError } from '../common/errors.ts';
import { parseAtomicDocument } from './atomic-document.ts';
import { parseStep, stepOptions, type AtomicStep } from './atomic-syntax.ts';
import { blobDelete, blobGet, blobPut } from './blobs.ts';
import { parseExpiry, withExpiryOptions, type RawExpiry } from './expiry-syntax.ts';
import { kvShowExpiry } from './kv-reads.ts';
import {
  kvAtomic,
  kvDelete,
  kvDeleteRange,
  kvIncrement,
  kvSet,
  kvSetExpiry,
  kvSum,
  type RawBounds,
} from './kv-writes.ts';
import type { Consent } from './kv-writes.ts';
import { findDeletionProblem, parseRange, type RawRange } from './range-syntax.ts';
import { parseReadOptions, withReadOptions, type RawReadOptions } from './read-options.ts';
import {
  inputBytesMax,
  operandTypes,
  parseOperandType,
  parseValueType,
  valueTypes,
} from './value-syntax.ts';

export type KvDeps = { readonly io: CommandIo; readonly clock: Pick<Clock, 'wall'> };

type TypeOption = { readonly type: string };

export function writeCommands(run: Run, deps: KvDeps): readonly Command[] {
  const commands = [
    setCommand(run, deps),
    deleteCommand(run),
    sumCommand(run),
    incrementCommand(run, deps),
    expiryCommand(run, deps),
    atomicCommand(run, deps),
  ];
  return [...commands.map(withExactlyOnce), blobCommand(run, deps)];
}

function withExactlyOnce(command: Command): Command {
  return command.option(
    '--exactly-once',
    'retry until the outcome is known, without applying the write twice',
  );
}

function typeOption(types: readonly string[]): Option {
  return choiceOption('--type <type>', 'type of the value', types).default(types[0]);
}

function setCommand(run: Run, { clock }: KvDeps): Command {
  return withExpiryOptions(new Command('set').addOption(typeOption(valueTypes)))
    .description('write an entry; use - to read the value from standard input')
    .addHelpText('after', setHelp)
    .argument('<key>', 'key, such as users/ada')
    .argument('<value>', 'the value, as JSON unless --type says otherwise')
    .action(async (key: string, value: string, raw: RawExpiry & TypeOption, command: Command) => {
      const type = parseValueType(raw.type);
      const expiry = parseExpiry(raw, '--', clock.wall());
      await run(command, (context) => kvSet(context, { key, value, type, expiry }));
    });
}

function deleteCommand(run: Run): Command {
  type Options = RawRange & Consent & { readonly all?: boolean };
  return new Command('delete')
    .description('delete keys or a range in one commit; missing keys are ignored')
    .addHelpText('after', deleteHelp)
    .argument('[key...]', 'keys, such as users/ada')
    .option('--prefix <prefix>', 'delete the entries under this prefix')
    .option('--start <key>', 'first key of the range')
    .option('--end <key>', 'end of the range (exclusive)')
    .option('--all', 'delete every entry of the database')
    .option('--dry-run', 'count the entries without deleting them')
    .option('--yes', 'delete a range without the confirmation prompt')
    .action(async (keys: string[], raw: Options, command: Command) => {
      const { all = false } = raw;
      const range = parseRange(raw);
      const isRange = all || Object.keys(range).length > 0;
      if (isRange === keys.length > 0) {
        throw new UsageError(
          'specify either keys, or a range with --prefix, --start, --end or --all',
        );
      }
      const problem = isRange ? findDeletionProblem(range, { all, allName: '--all' }) : undefined;
      if (problem !== undefined) throw new UsageError(problem);
      await run(command, async (context) =>
        isRange ? await kvDeleteRange(context, range, raw) : await kvDelete(context, keys, raw),
      );
    });
}

function sumCommand(run: Run): Command {
  return new Command('sum')
    .description('add N to a number; a missing entry is set to N')
    .addHelpText('after', sumHelp)
    .argument('<key>', 'key of the counter, such as visits')
    .argument('<n>', 'amount to add, such as 1 or -5')
    .addOption(typeOption(operandTypes))
    .action(async (key: string, operand: string, raw: TypeOption, command: Command) => {
      const type = parseOperandType(raw.type);
      await run(command, (context) => kvSum(context, { key, operand, type }));
    });
}

type RawIncrement = RawExpiry & RawBounds & TypeOption;

function incrementCommand(run: Run, { clock }: KvDeps): Command {
  return withExpiryOptions(
    new Command('incr').addOption(typeOption(operandTypes).default('number')),
  )
    .description('add N to a counter and print the result; only a new key gets the expiry')
    .addHelpText('after', incrementHelp)
    .argument('<key>', 'key of the counter, such as visits')
    .argument('[n]', 'amount to add, such as 10 or -5', '1')
    .option('--min <n>', 'lowest result that is allowed')
    .option('--max <n>', 'highest result that is allowed')
    .action(async (key: string, operand: string, raw: RawIncrement, command: Command) => {
      const type = parseOperandType(raw.type);
      const expiry = parseExpiry(raw, '--', clock.wall());
      const { min, max } = raw;
      await run(command, (context) =>
        kvIncrement(context, { key, operand, type, expiry, min, max }),
      );
    });
}

function expiryCommand(run: Run, { clock }: KvDeps): Command {
  return withExpiryOptions(new Command('expiry'))
    .description('show or change when an entry expires; exits with 3 if the key does not exist')
    .addHelpText('after', expiryHelp)
    .argument('<key>', 'key, such as users/ada')
    .addOption(new Option('--clear', 'never expire').conflicts(['expireIn', 'expireAt']))
    .action(async (key: string, raw: RawExpiry & { readonly clear?: true }, command: Command) => {
      const expiry = parseExpiry(raw, '--', clock.wall());
      await run(command, async (context) =>
        expiry === undefined && raw.clear === undefined
          ? await kvShowExpiry(context, key)
          : await kvSetExpiry(context, key, expiry),
      );
    });
}

function atomicCommand(run: Run, { io, clock }: KvDeps): Command {
  type Options = RawExpiry & { readonly from?: string };
  const steps: AtomicStep[] = [];
  const atomic = new Command('atomic')
    .description('apply mutations in order, atomically, if all checks pass')
    .addHelpText('after', atomicHelp);
  for (const { name, argument, description } of stepOptions) {
    atomic.addOption(
      new Option(`--${name} ${argument}`, description).argParser((text: string) => {
        steps.push(parseStep(name, text));
      }),
    );
  }
  return withExpiryOptions(atomic)
    .option('--from <file>', 'read the operation from a JSON file; - for standard input')
    .action(async ({ from, ...raw }: Options, command: Command) => {
      const expiry = parseExpiry(raw, '--', clock.wall());
      if (from !== undefined) {
        const bytes =
          from === '-' ? await io.readStdin(inputBytesMax) : await io.readFile(from, inputBytesMax);
        const text = valueOf(from === '-' ? 'standard input' : from, decodeText(bytes));
        for (const step of parseAtomicDocument(text, clock.wall())) steps.push(step);
      }
      // A second reader would find it empty, and store that.
      const sources = [from, ...steps.map((step) => 'text' in step && step.text)];
      if (sources.filter((source) => source === '-').length > 1) {
        throw new UsageError('standard input (-) can be read only once');
      }
      await run(command, (context) => kvAtomic(context, steps, expiry));
    });
}

function blobCommand(run: Run, { clock }: KvDeps): Command {
  const put = withExpiryOptions(new Command('put'))
    .description('store a file as a blob, whole or not at all')
    .argument('<key>', 'key of the blob, such as files/logo')
    .argument('<file>', 'file to read; - for standard input')
    .action(async (key: string, file: string, raw: RawExpiry, command: Command) => {
      const expiry = parseExpiry(raw, '--', clock.wall());
      await run(command, (context) => blobPut(context, { key, file, expiry }));
    });
  const get = withReadOptions(new Command('get'))
    .description('read a blob; exits with 3 if the key does not exist')
    .argument('<key>', 'key of the blob, such as files/logo')
    .argument('[file]', 'file to write, or - for standard output', '-')
    .action(async (key: string, file: string, raw: RawReadOptions, command: Command) => {
      const request = { key, file, ...parseReadOptions(raw) };
      await run(command, (context) => blobGet(context, request));
    });
  const remove = new Command('delete')
    .description('delete a blob; a missing key is ignored')
    .argument('<key>', 'key of the blob, such as files/logo')
    .action((key: string, _: unknown, command: Command) =>
      run(command, (context) => blobDelete(context, key)),
    );
  return new Command('blob')
    .description('store and read byte streams of up to 256 MiB')
    .addHelpText('after', blobHelp)
    .addCommand(withExactlyOnce(put))
    .addCommand(get)
    .addCommand(withExactlyOnce(remove));
}
