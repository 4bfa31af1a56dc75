/** The archives that a restore reads, in order. */
import { BackupError, damaged } from '../errors.ts';
import type { Bytes } from '../format/byte-reader.ts';
import { openArchive } from '../format/read-archive.ts';
import type { Archive } from '../format/read-archive.ts';
import type { RestorePlan } from '../intervals.ts';
import { isNameOf } from '../repository.ts';
import type { Store } from '../stores/store.ts';

type FullArchive = Extract<Archive, { readonly kind: 'full' }>;
type Segment = Extract<Archive, { readonly kind: 'log' }> & { readonly name: string };

export type RestoreSource = {
  openFull(): Promise<FullArchive>;
  openSegments(): AsyncIterable<Segment> | Iterable<Segment>;
};

export type SourceOptions = {
  readonly store: Store;
  /** Private age keys. */
  readonly identities: readonly string[];
  readonly signal: AbortSignal;
  readonly onRead?: (bytes: number) => void;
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
  const misnamed = async (name: string, archive: Archive): Promise<BackupError> => {
    await archive.close();
    return damaged(options.store.locate(name), 'its content does not match its name');
  };
  return {
    async openFull() {
      const archive = await open(full.name, options);
      if (archive.kind === 'full' && isNamed(archive, full.name)) return archive;
      throw await misnamed(full.name, archive);
    },
    async *openSegments() {
      for (const { name } of segments) {
        const archive = await open(name, options);
        if (archive.kind !== 'log' || !isNamed(archive, name)) throw await misnamed(name, archive);
        try {
          yield { ...archive, name: options.store.locate(name) };
        } finally {
          await archive.close();
        }
      }
    },
  };
}

function isNamed({ header, isEncrypted }: Archive, name: string): boolean {
  return isNameOf(name, header, isEncrypted);
}

async function open(name: string, options: SourceOptions): Promise<Archive> {
  const { store, identities, signal, onRead } = options;
  const counted = async function* (): Bytes {
    for await (const chunk of store.get(name, signal)) {
      onRead?.(chunk.length);
      yield chunk;
    }
  };
  return await openArchive(counted(), { name: store.locate(name), identities });
}
