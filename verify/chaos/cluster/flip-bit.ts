/** Flips one bit in the files of a node that is not running. */
import { open, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Random } from '../../../base/random.ts';
import { pick } from '../../sim/index.ts';
import { probeKey } from '../workload/probes.ts';

/** Covers the last few frames, which a checkpoint may not have yet. */
const recentBytes = 4096;
/** A segment's header is spared: a node takes a flipped format version for a newer release's, and exits. */
const headerBytes = 80;

type Place = { readonly path: string; readonly offset: number };

/** Returns undefined if the data directory has no such bytes yet. */
export type FindPlace = (directory: string, random: Random) => Promise<Place | undefined>;

/** The command of an entry in the older half of the log. */
export const inOldEntry: FindPlace = async (directory, random) => {
  const probes = await findProbes(directory);
  return probes[Math.floor((random.next() * probes.length) / 2)];
};

/** Any byte of a frame, and half the time of a recent frame. */
export const inLog: FindPlace = async (directory, random) => {
  const probes = await findProbes(directory);
  const near = probes.at(random.next() < 0.5 ? -1 : Math.floor(random.next() * probes.length));
  return (
    near && {
      ...near,
      offset:
        near.offset - Math.floor(random.next() * Math.min(recentBytes, near.offset - headerBytes)),
    }
  );
};

/** Any byte of a table or log of LevelDB. */
export const inState: FindPlace = async (directory, random) => {
  const places: Place[] = [];
  for (const name of (await readdir(join(directory, 'state'), { recursive: true })).toSorted()) {
    if (!/^\w+[/\\]\d+\.(?:ldb|log)$/.test(name)) continue;
    const path = join(directory, 'state', name);
    const { size } = await stat(path);
    if (size > 0) places.push({ path, offset: Math.floor(random.next() * size) });
  }
  return places.length === 0 ? undefined : pick(random, places);
};

export async function flipBit({ path, offset }: Place, random: Random): Promise<void> {
  await using file = await open(path, 'r+');
  const { buffer } = await file.read(Buffer.alloc(1), 0, 1, offset);
  await file.write(
    Buffer.of(buffer.readUint8() ^ (1 << Math.floor(random.next() * 8))),
    0,
    1,
    offset,
  );
}

/** Every group gets a steady stream of writes to the probe key. They show where the entries are, oldest first. */
async function findProbes(directory: string): Promise<readonly Place[]> {
  const places: Place[] = [];
  for (const name of (await readdir(join(directory, 'wal'))).toSorted()) {
    if (!name.endsWith('.wal')) continue;
    const path = join(directory, 'wal', name);
    const bytes = await readFile(path);
    for (
      let offset = bytes.indexOf(probeKey);
      offset >= 0;
      offset = bytes.indexOf(probeKey, offset + 1)
    )
      places.push({ path, offset });
  }
  return places;
}
