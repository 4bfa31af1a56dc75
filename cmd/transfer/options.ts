/** The unparsed options of `import` and `export`. */
import type { RawGlobalOptions } from '../common/global-options.ts';
import type { RawFileOptions } from './file-options.ts';

export const conflictChoices = ['fail', 'skip', 'overwrite'] as const;

export type RawTransfer = RawGlobalOptions &
  RawFileOptions & {
    readonly prefix?: string;
    readonly dryRun?: boolean;
  };

export type RawImport = RawTransfer & {
  readonly ifExists?: string;
  readonly sourceTokenFile?: string;
  readonly restart?: boolean;
};

export type RawExport = RawTransfer & { readonly yes?: boolean; readonly indexes?: boolean };
