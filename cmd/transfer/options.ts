/** The unparsed options of `import` and `export`. */
import type { RawGlobalOptions } from '../common/global-options.ts';
import type { RawFileOptions } from './file-options.ts';

export const conflictChoices = ['fail', 'skip', 'overwrite'] as const;

export type RawTransfer = RawGlobalOptions &
  RawFileOptions & {
    readonly prefix?: string;
    readonly dryRun?: boolean;
    readonly sourceTokenFile?: string;
    readonly sourceWait?: string;
  };

export type RawImport = RawTransfer & {
  readonly ifExists?: string;
  readonly restart?: boolean;
  readonly sync?: boolean;
  readonly delete?: boolean;
  readonly allowMassDelete?: boolean;
  readonly discardChanges?: boolean;
  readonly forget?: readonly string[];
  readonly verify?: boolean;
  readonly expire?: readonly string[];
  readonly mapVersionstamps?: readonly string[];
  readonly keepVersionstamps?: boolean;
};

export type RawExport = RawTransfer & {
  readonly from?: string;
  readonly yes?: boolean;
  readonly indexes?: boolean;
  readonly consistency?: string;
};
