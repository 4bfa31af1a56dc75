/** `--as shop` reads the default database, which is hardly meant if the backup has a `shop`. */
import { stepwise } from '../../storage/backup/restore/index.ts';
import type { KvStateMachine } from '../../storage/index.ts';
import { UsageError } from '../common/errors.ts';
import type { FoundSource } from './restore-source.ts';

export function namesakeError(name: string): UsageError {
  return new UsageError(
    `the backup has a database "${name}", but --as reads "default". Choose with --db ${name} or --db default`,
  );
}

/** The replay of the result fails at a database with this name, unless the same log shows an earlier restore to load it. */
export function refusingNamesake(source: FoundSource, name: string): FoundSource {
  const { fallBack } = source;
  const loaded = new Set<number>();
  let isOfOne = false;
  const onState = ({ catalog }: KvStateMachine): void => {
    for (const each of catalog.staged.values()) if (each.name === name) loaded.add(each.number);
    const found = catalog.findByName(name);
    if (found !== undefined && !isOfOne && !loaded.has(found.number)) throw namesakeError(name);
  };
  return {
    ...source,
    ...stepwise(source, { onState }),
    async openFull() {
      const archive = await source.openFull();
      isOfOne = archive.header.database !== undefined;
      return archive;
    },
    ...(fallBack && { fallBack: (damage) => refusingNamesake(fallBack(damage), name) }),
  };
}
