/** Runs `kvorum kv` on a database in memory. */
import type { ProgramDeps } from '../../../cmd/program.ts';
import { FakeIo } from '../../cmd/fake-io.ts';
import { runCommand } from '../../cmd/run-command.ts';
import { Store } from '../console/data/data-console.ts';
import { openMemoryBackend } from '../console/server/test-console.ts';

export async function openMemoryKv() {
  const store = new Store(await openMemoryBackend());
  // A command closes its client.
  const client = {
    list: (...args) => store.kv.list(...args),
    changes: (...args) => store.kv.changes(...args),
    close() {},
  };
  const openClient = (() => client) as unknown as ProgramDeps['openClient'];
  const kv = async (line: string, io = new FakeIo()) =>
    await runCommand(['kv', ...line.split(' ')], { openClient, io });
  return { store, kv };
}
