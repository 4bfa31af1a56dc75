/** The archives that a restore reads, in order. */
import type { KvStateMachine } from '../../index.ts';
import { BackupError, damaged } from '../errors.ts';
import { watched } from '../format/byte-reader.ts';
import type { Bytes } from '../format/byte-reader.ts';
import { openArchive } from '../format/read-archive.ts';
import type { Archive } from '../format/read-archive.ts';
import type { RestorePlan } from '../intervals.ts';
import { isNameOf, requirePieces } from '../repository.ts';
import type { RepositoryObject } from '../repository.ts';
import type { ObjectReader } from '../stores/store.ts';
import { readAhead } from './read-ahead.ts';
import { readStored } from '../uploads/pieces.ts';

type FullArchive = Extract<Archive, { readonly kind: 'full' }>;
type Segment = Extract<Archive, { readonly kind: 'log' }> & { readonly name: string };

export type RestoreSource = {
  /** Every entry must pass through this source, so its log cannot be continued in the middle. */
  readonly isStepwise?: boolean;
  /** The source reads the state's change log, which a replay otherwise does not keep. */
  readonly readsChanges?: boolean;
  openFull(): Promise<FullArchive>;
  /** Gets the state that the segments are applied to. */
  openSegments(machine: KvStateMachine): AsyncIterable<Segment> | Iterable<Segment>;
};

export type SourceOptions = {
  readonly store: ObjectReader;
  /** Private age keys. */
  readonly identities: readonly string[];
  readonly signal: AbortSignal;
  readonly onRead?: (bytes: number) => void;
  /** Gets the size of all that is to be read. */
  readonly onSize?: ((bytes: number) => void) | undefined;
  /** Gets the position in that whole from which the reading goes on. */
  readonly onSeek?: (bytes: number) => void;
  /** Gets each object of a plan when its turn comes. */
  readonly onObject?: (object: RepositoryObject) => void;
};

/** Opens one full backup, under any name. */
export async function openFullArchive(name: string, options: SourceOptions): Promise<FullArchive> {
  const archive = await open(name, options);
  if (archive.kind === 'full') return archive;
  await archive.close();
  throw new BackupError(
    'INVALID_ARGUMENT',
    `${options.store.locate(name)} is a log segment, not a full backup; restore from its repository`,
  );
}

export function sourceOfArchive(archive: FullArchive): RestoreSource {
  return { openFull: async () => await Promise.resolve(archive), openSegments: () => [] };
}

/** The plan was made from names, so each archive must be the one that its name says. */
export function sourceOfPlan(
  { full, segments }: RestorePlan,
  options: SourceOptions,
): RestoreSource {
  return {
    async openFull() {
      options.onObject?.(full);
      requirePieces(options.store, full);
      options.onSize?.(sizeOf([full, ...segments]));
      options.onSeek?.(0);
      const archive = await open(full.name, { ...options, onSize: undefined });
      if (archive.kind === 'full' && isNamed(archive, full.name)) return archive;
      throw await misnamed(full.name, archive, options);
    },
    async *openSegments({ lastApplied }) {
      // An interrupted replay has applied the others.
      const rest = segments.filter(({ last }) => last.index >= lastApplied);
      options.onSeek?.(sizeOf([full, ...segments]) - sizeOf(rest));
      yield* openSegments(rest, options);
    },
  };
}

export async function* openSegments(
  segments: RestorePlan['segments'],
  options: SourceOptions,
): AsyncGenerator<Segment> {
  for await (const { object, content } of readAhead(segments, options.store, options.signal)) {
    const { name } = object;
    options.onObject?.(object);
    const archive = await open(name, options, content);
    if (archive.kind !== 'log' || !isNamed(archive, name))
      throw await misnamed(name, archive, options);
    try {
      yield { ...archive, name: options.store.locate(name) };
    } finally {
      await archive.close();
    }
  }
}

async function misnamed(
  name: string,
  archive: Archive,
  { store }: SourceOptions,
): Promise<BackupError> {
  await archive.close();
  return damaged(store.locate(name), 'its content does not match its name');
}

function sizeOf(objects: readonly RepositoryObject[]): number {
  return objects.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Ends the log at `lastIndex`. `onState` sees the state of the full backup, and the state after each entry. */
export function stepwise(
  source: RestoreSource,
  {
    lastIndex = Infinity,
    onState,
  }: {
    readonly lastIndex?: number;
    readonly onState?: ((machine: KvStateMachine) => void) | undefined;
  },
): RestoreSource {
  async function* singly({ batches }: Segment, machine: KvStateMachine): Segment['batches'] {
    for await (const batch of batches) {
      for (const entry of batch.filter(({ index }) => index <= lastIndex)) {
        yield [entry];
        onState?.(machine);
      }
    }
  }
  return {
    isStepwise: true,
    openFull: async () => await source.openFull(),
    async *openSegments(machine) {
      onState?.(machine);
      for await (const segment of source.openSegments(machine))
        yield { ...segment, batches: singly(segment, machine) };
    },
  };
}

function isNamed({ header, isEncrypted }: Archive, name: string): boolean {
  return isNameOf(name, header, isEncrypted);
}

export async function readHeader(name: string, options: SourceOptions): Promise<Archive['header']> {
  const archive = await open(name, { ...options, onSize: undefined });
  await archive.close();
  return archive.header;
}

async function open(name: string, options: SourceOptions, fetched?: Bytes): Promise<Archive> {
  const { store, identities, signal, onRead, onSize, onSeek } = options;
  const counted = (bytes: Bytes): Bytes => watched(bytes, (chunk) => onRead?.(chunk.length));
  const reopen = (offset: number): Bytes => {
    onSeek?.(offset);
    return counted(readStored(store, name, signal, { offset }));
  };
  const bytes = counted(fetched ?? readStored(store, name, signal, { onSize }));
  return await openArchive(bytes, { name: store.locate(name), identities, reopen });
}
