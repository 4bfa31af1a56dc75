/** The entries that one group applies while the default database leaves it and returns. */
import * as wire from '../../../protos/gen/groups.ts';
import type { Command } from '../../../storage/index.ts';
import { digestWrites, toStoredRecords } from '../../../storage/kv/directory/group-records.ts';
import { term } from '../../support/storage/driven-machine.ts';

function change(fields: wire.IGroupChange): Command {
  return { kind: 'changeGroups', term, change: wire.GroupChange.encode(fields).finish() };
}

const step = (action: wire.IMoveStep, epoch = 1) => change({ step: { epoch, ...action } });
const other = { number: 1, revision: 1, name: 'g2', members: [{ grpcAddress: 'g2:1' }] };

export const leave: readonly Command[] = [
  { kind: 'raiseClusterVersion', term, version: 3 },
  change({ enlist: { groups: [{ revision: 1, name: 'g1' }, other] } }),
  step({ leave: 1 }),
];
export const seal: Command = step({ seal: true });
export const stay: Command = step({ stay: true });
export const settle: Command = change({ putResidence: { revision: 1, group: 1, epoch: 1 } });

/** The index in the versionstamp of the last entry of `comeBack`. */
export const arrival = 1001;

/** Follows a seal. The old records stay, as if they had been copied back. */
export function comeBack(changed = new Map<string, string | undefined>()): readonly Command[] {
  return [
    step({ depart: true }),
    step({ discard: true }),
    step({ clear: {} }),
    step({ arrive: 0 }, 2),
    step({ copy: { number: 1, records: [...toStoredRecords(changed)] } }, 2),
    step(
      {
        activate: {
          digest: digestWrites('0', changed),
          sealedIndex: arrival - 1,
          account: '0 0 0 0 0 0',
        },
      },
      2,
    ),
  ];
}
