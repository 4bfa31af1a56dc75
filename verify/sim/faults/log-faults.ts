/** Damage to a log that its node is to repair (W-16 to W-19). Only runs with `hasLogRot` have it. */
import type { Random } from '../../../base/random.ts';
import type { SimDisk } from '../disk/sim-disk.ts';
import { nodeDirectory } from '../node/addresses.ts';
import { chance, pick } from '../seeded-random.ts';
import { later, logUniform, victim } from './fault.ts';
import type { FaultKind } from './fault.ts';
import { bothWays } from './network-faults.ts';

const hintPath = `${nodeDirectory}/wal/durable.hint`;
const sectorBytes = 512;
/** The start of a segment, with its format version. Damage there reads as a newer release's file. */
const versionBytes = 12;
const frameBytesMin = 40;

export const logFaults: readonly FaultKind[] = [
  {
    name: 'log-rot',
    weight: 12,
    inject: (context) => {
      const { cluster, random } = context;
      const host = victim(context);
      // A leader that is cut off first has entries that nobody else gets.
      const others = chance(random, 0.4) ? cluster.hosts.filter((other) => other !== host) : [];
      const links = others.flatMap((other) => bothWays(host.number, other.number));
      const downMs = logUniform(random, 10, 3000);
      for (const [from, to] of links) cluster.network.block(from, to);
      later(context, links.length === 0 ? 0 : 400, () => {
        for (const [from, to] of links) cluster.network.unblock(from, to);
        // The node may find that it cannot prove what it lost.
        if (!cluster.mayStart(host) || !cluster.canLose(host)) return;
        cluster.crash(host, 'process crash', 0);
        const what = damageLog(host.disk, random);
        if (what !== undefined) {
          cluster.trace(host, () => what);
          cluster.noteLogDamage(host);
        }
        later(context, downMs, () => cluster.restartAfterLogDamage(host));
      });
      return `${host.name} is about to crash, and its log to be damaged`;
    },
  },
];

/** Silent damage begins before the hinted position, because later it would look like a torn write (W-7). */
function damageLog(disk: SimDisk, random: Random): string | undefined {
  const hint = disk.contents(hintPath) ?? new Uint8Array();
  const [, segment, position] =
    /"segment":(\d+),"position":(\d+)/.exec(new TextDecoder().decode(hint)) ?? [];
  const paths = disk.paths().filter((path) => path.endsWith('.wal'));
  const newest = paths.at(-1);
  if (newest?.includes(`/${Number(segment).toString(16).padStart(16, '0')}-`) !== true)
    return undefined;
  const path = chance(random, 0.7) ? newest : pick(random, paths);
  const bytes = Uint8Array.from(disk.contents(path) ?? []);
  const usedBytes = bytes.findLastIndex((byte) => byte !== 0) + 1;
  const end = (path === newest ? Number(position) : usedBytes) - frameBytesMin;
  // Mostly near the end, where the state does not include the entries yet.
  const at = Math.max(versionBytes, end - Math.floor(logUniform(random, 1, Math.max(2, end))));
  const sector = at - (at % sectorBytes);
  const kind = pick(random, [
    'bit',
    'bit',
    'bit',
    'bit',
    'zeros',
    'unreadable',
    'erased end',
  ] as const);
  if (kind === 'bit') bytes[at] = (bytes[at] ?? 0) ^ 1;
  if (kind === 'zeros') bytes.fill(0, sector, sector + sectorBytes);
  if (kind === 'erased end') bytes.fill(0, sector);
  disk.replace(hintPath, Uint8Array.from(hint));
  disk.replace(path, bytes);
  if (kind === 'unreadable') disk.breakSector(path, at);
  return `damage in ${path} at byte ${at}: ${kind}`;
}
