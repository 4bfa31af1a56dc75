/** The Raft groups of a cluster that has several, and the moves between them. */
import { useMutation } from '@tanstack/react-query';
import { useEffect, useEffectEvent, useState } from 'react';
import type { ReactNode } from 'react';
import type { DatabaseInfo, Groups } from '../../server/catalog/types.ts';
import { api, hasData, useReading } from '../api/index.ts';
import type { Reading } from '../api/index.ts';
import { Badge, Card, Field, formatBytes, formatCount, FormDialog } from '../components/index.ts';
import { formatDuration, Notice, sentence, Show, Table, toast } from '../components/index.ts';
import type { Column } from '../components/index.ts';
import { useCatalogRefresh } from './use-catalog.ts';

type Group = Groups['groups'][number];
type Move = Groups['moves'][number];

const refreshMs = 1000;
/** Of each list of databases or moves. */
const shownMax = 20;

function useGroups(): Reading<Groups> {
  return useReading({
    queryKey: ['groups'],
    queryFn: async ({ signal }) => await api.get<Groups>('/catalog/groups', signal),
    refetchInterval: refreshMs,
    // The response waits for a group that is down.
    patienceMs: 10_000,
  });
}

const groupColumns: readonly Column<Group>[] = [
  { header: 'Name', render: ({ name }) => name },
  {
    header: 'State',
    render: ({ state, problem }) =>
      problem === '' ? (
        <Badge tone={state === 'active' ? 'ok' : 'warning'}>{state}</Badge>
      ) : (
        <span title={problem}>
          <Badge tone="danger">unavailable</Badge>
        </span>
      ),
  },
  { header: 'Region', render: ({ region }) => region || 'several' },
  {
    header: 'Nodes',
    render: ({ nodes, leader }) =>
      nodes.map(({ name }) => (name === leader ? `${name} (leader)` : name)).join(', '),
  },
  { header: 'Databases', numeric: true, render: ({ databases }) => formatCount(databases) },
  {
    header: 'Size',
    numeric: true,
    render: ({ problem, bytes }) => (problem ? '–' : formatBytes(bytes)),
  },
  {
    header: 'Writes/s',
    numeric: true,
    render: ({ problem, writesPerSecond }) => (problem ? '–' : formatCount(writesPerSecond)),
  },
];

const moveColumns: readonly Column<Move>[] = [
  { header: 'Database', render: ({ database }) => database },
  { header: 'From', render: ({ from }) => from },
  { header: 'To', render: ({ to }) => to },
  { header: 'Phase', render: ({ phase }) => phase },
  {
    header: 'Entries',
    render: ({ database, entries, totalEntries }) => (
      <span className="row">
        {totalEntries > 0 && (
          <progress aria-label={`Move of ${database}`} value={entries} max={totalEntries} />
        )}
        {formatCount(entries)}
      </span>
    ),
  },
  {
    header: 'Left in phase',
    render: ({ remainingMs }) => (remainingMs === undefined ? '–' : formatDuration(remainingMs)),
  },
];

function listSome(names: readonly string[]): string {
  const more = names.length > shownMax ? ` and ${formatCount(names.length - shownMax)} more` : '';
  return names.slice(0, shownMax).join(', ') + more;
}

export function GroupCards(): ReactNode {
  const reading = useGroups();
  // The list of databases is polled more slowly, and would show the old group for a while.
  const counts = hasData(reading)
    ? reading.data.groups.map(({ databases }) => databases).join()
    : undefined;
  const refresh = useEffectEvent(useCatalogRefresh());
  useEffect(() => {
    if (counts !== undefined) refresh();
  }, [counts]);
  return (
    <Show reading={reading}>
      {({ groups, moves, plan, balancerOn, ownerless, misplaced }) => (
        <>
          {ownerless.length > 0 && (
            <Notice tone="danger" title="No group owns these databases:">
              {listSome(ownerless)}
            </Notice>
          )}
          {misplaced.length > 0 && (
            <Notice tone="warning" title="These databases are outside their region:">
              {listSome(misplaced)}
            </Notice>
          )}
          {moves
            .filter(({ problem }) => problem !== '')
            .slice(0, shownMax)
            .map(({ database, problem }) => (
              <Notice key={database} tone="warning" title={`The move of ${database} is delayed.`}>
                {sentence(problem)}
              </Notice>
            ))}
          {moves.length > 0 && (
            <Card
              title="Moves"
              flush
              actions={
                moves.length > shownMax && (
                  <span className="muted">
                    The first {shownMax} of {formatCount(moves.length)}
                  </span>
                )
              }
            >
              <Table
                label="Moves"
                columns={moveColumns}
                rows={moves.slice(0, shownMax)}
                rowKey={({ database }) => database}
              />
            </Card>
          )}
          <Card
            title="Groups"
            flush
            actions={
              <span className="muted">
                The balancer is {balancerOn ? 'on' : 'off'}. Planned: {plan.join('; ') || 'no move'}
                .
              </span>
            }
          >
            <Table
              label="Groups"
              columns={groupColumns}
              rows={groups}
              rowKey={({ name }) => name}
            />
          </Card>
        </>
      )}
    </Show>
  );
}

type ChoiceProps = { value: string; onChange: (value: string) => void };

export function RegionField({ value, onChange }: ChoiceProps): ReactNode {
  return (
    <Show reading={useGroups()}>
      {({ groups }) => (
        <Field label="Region" hint="Its data stays in groups whose nodes are all there.">
          {(control) => (
            <select {...control} value={value} onChange={(event) => onChange(event.target.value)}>
              <option value="">Any</option>
              {[...new Set(groups.flatMap(({ region }) => region || []))].map((region) => (
                <option key={region}>{region}</option>
              ))}
            </select>
          )}
        </Field>
      )}
    </Show>
  );
}

export function MoveDialog({
  database,
  onClose,
}: {
  database: DatabaseInfo;
  onClose: () => void;
}): ReactNode {
  const { id, name, group: from } = database;
  const reading = useGroups();
  const [group, setGroup] = useState('');
  const move = useMutation({
    mutationFn: async () => await api.post('/catalog/moves', { id, group }),
    onSuccess: () => {
      toast(group === from ? 'Cancelling the move' : 'Move started');
      onClose();
    },
    onSettled: useCatalogRefresh(),
  });
  return (
    <FormDialog title={`Move ${name}`} action="Move" submit={move} onClose={onClose}>
      <Show reading={reading}>
        {(overview) => (
          <TargetField {...{ database, overview }} value={group} onChange={setGroup} />
        )}
      </Show>
    </FormDialog>
  );
}

type TargetProps = ChoiceProps & { database: DatabaseInfo; overview: Groups };

function TargetField({ database, overview, value, onChange }: TargetProps): ReactNode {
  const { name, region, group: from } = database;
  const isMoving = overview.moves.some((move) => move.database === name);
  const targets = overview.groups.filter((each) =>
    isMoving
      ? each.name === from
      : each.name !== from && each.state === 'active' && (region ?? each.region) === each.region,
  );
  const hint = isMoving
    ? 'It is moving. Choose its present group to cancel that.'
    : 'Its clients go on, and wait briefly at the switch.';
  return (
    <Field label="To group" hint={hint}>
      {(control) => (
        <select
          {...control}
          required
          value={value}
          onChange={(event) => onChange(event.target.value)}
        >
          <option value="">
            {targets.length === 0 ? 'No other group can take it' : 'Choose a group'}
          </option>
          {targets.map((each) => (
            <option key={each.name}>{each.name}</option>
          ))}
        </select>
      )}
    </Field>
  );
}
