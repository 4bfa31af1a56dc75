/** Holds the state machine's current engine and stages its replacement. `generations.ts` implements it on disk. */
import type { Disk } from '../disk/disk.ts';
import type { Engine, LinkedFile } from './engine.ts';

export interface EngineDirectory {
  /** The current engine, closed by `close`. */
  readonly engine: Engine;
  /** A directory for side files that are removed with the current engine. It may not exist yet. */
  readonly files: { readonly disk: Disk; readonly directory: string };
  /** Syncs the engine's directory: a crash loses a synced file whose directory entry is not durable (D-5). */
  syncNames(): Promise<void>;
  /**
   * Opens the staged engine `id`, empty or as a crash left it, and removes all others. Only one may be open at a time.
   */
  stage(id: string): Promise<StagedEngine>;
  /** Like `stage`, but only returns the path, where the caller may put an engine's files first. */
  stagingPath?(id: string): Promise<string>;
  /** Returns the ids that have a staging directory. */
  listStaged?(): Promise<readonly string[]>;
  /** Runs `Engine.linkFiles`, if the engine has it. The next start removes the links, unless they have a HEADER. */
  linkFiles?(
    id: string,
    onPinned?: () => void,
  ): Promise<(LinkedDirectory & { readonly files: readonly LinkedFile[] }) | undefined>;
  /** The links that had a HEADER at the start. */
  readonly keptLinks?: readonly LinkedDirectory[];
  /** Removes staged engines left by a crash. None may be open, and `stage` must not run concurrently. */
  clearStaged(): Promise<void>;
  /** Closes and removes the engine that the last install replaced. A failed removal is only logged. */
  retire(): Promise<void>;
  /** Closes every engine and keeps staged data. Idempotent. */
  close(): Promise<void>;
}

export interface LinkedDirectory {
  readonly path: string;
  /** A failure is only logged. */
  readonly remove: () => Promise<void>;
}

export interface StagedEngine {
  readonly engine: Engine;
  /** Closes the engine and makes all its files durable. */
  seal(): Promise<void>;
  /**
   * Reopens the sealed engine and makes it current, atomically and durably. The previous engine stays open until
   * `retire`. A rejection is fatal to the node.
   */
  install(): Promise<void>;
  /**
   * Removes the engine. After a failure, the next `stage` removes the remains, or resumes them under the same id.
   * Idempotent.
   */
  discard(): Promise<void>;
}
