import { asLogIndex } from '../../../base/brand.ts';
import { decodeProgress, decodeSetting, encodeSetting } from '../backup/backup-codec.ts';
import { decodeCount, decodeTerm } from '../codec-fields.ts';
import { nothing } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';

export const backupCommands: Definitions<'setBackup' | 'recordBackup'> = {
  setBackup: {
    storesMore: false,
    cost: () => 'exempt',
    encode: ({ setting }) => ({ setting: setting && encodeSetting(setting) }),
    decode: ({ setting }) => ({ kind: 'setBackup', setting: setting && decodeSetting(setting) }),
    touches: () => nothing,
    apply: (command, at, { backup, version }) => backup.set(command, at, version.current),
  },
  recordBackup: {
    encode: (command) => command,
    decode: ({ term, setAt, progress }) => ({
      kind: 'recordBackup',
      term: decodeTerm(term),
      setAt: asLogIndex(decodeCount(setAt)),
      progress: decodeProgress(progress),
    }),
    touches: () => nothing,
    apply: (command, at, { backup }) => backup.record(command, at),
  },
};
