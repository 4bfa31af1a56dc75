/** Runs the `kvorum` command in the test's own process. */
import { randomBytes } from 'node:crypto';
import { SystemClock } from '../../base/system.ts';
import { ClusterClient } from '../../client/core/index.ts';
import { runProgram, type ProgramDeps } from '../../cmd/program.ts';
import { FakeIo } from './fake-io.ts';

/** The clock, the random bytes and the client are real, unless `given` replaces them. */
export async function runCommand(
  args: readonly string[],
  given: Partial<ProgramDeps> & { io?: FakeIo } = {},
) {
  const { io = new FakeIo(), clock = new SystemClock() } = given;
  const openClient = (options) => new ClusterClient(options, { clock });
  const deps = { io, clock, version: '1.2.3', randomBytes, openClient, ...given };
  const code = await runProgram(args, deps as ProgramDeps);
  return { code, stdout: io.stdout, stderr: io.stderr };
}
