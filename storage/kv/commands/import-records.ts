import { setImportRecord } from '../import-records.ts';
import { nothing } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';

export const importRecordCommands: Definitions<'setImportRecord'> = {
  setImportRecord: {
    storesMore: true,
    cost: ({ record }) => ({ writes: 1, checks: 0, bytes: record.length }),
    encode: (command) => command,
    decode: (wire) => ({ kind: 'setImportRecord', ...wire }),
    touches: () => nothing,
    apply: setImportRecord,
  },
};
