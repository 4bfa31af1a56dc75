/** Runs `kvorum import` and `kvorum export` in this process. */
import { Command } from 'commander';
import { SystemClock } from '../../../base/system.ts';
import { describeFailure } from '../../../cmd/common/errors.ts';
import { transferCommands } from '../../../cmd/transfer/commands.ts';
import { FakeIo } from '../../cmd/fake-io.ts';

/** Returns what the command has printed, or its exit code and error. */
export async function runTransfer(args: readonly string[], given: Partial<FakeIo> = {}) {
  const io = Object.assign(new FakeIo(), given);
  const program = new Command()
    .option('--db <name>')
    .option('--endpoint <address>')
    .option('--output <format>')
    .option('--timeout <time>');
  for (const command of transferCommands({ io, clock: new SystemClock() }))
    program.addCommand(command);
  try {
    await program.parseAsync([...args, '--timeout', '30s'], { from: 'user' });
    return `${io.stderr}${io.stdout}`;
  } catch (error) {
    const { exitCode, message } = describeFailure(error, { writes: false });
    return `exit ${exitCode}: ${message}`;
  }
}
