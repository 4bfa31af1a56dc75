/** What stands above and below the table: where it is, and how to move on. */
import { useState } from 'react';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { navigate } from 'wouter/use-browser-location';
import type { CountStep, Part } from '../../server/data/types.ts';
import { api, useReading } from '../api/index.ts';
import { Button, Icon, plural } from '../components/index.ts';
import { countAddressOf, useCount } from './queries.ts';
import type { Count } from './queries.ts';
import type { Sheet } from './table/lines.ts';
import { KeyPart } from './text.tsx';
import { firstPage, hrefOf, pathOf } from './view.ts';
import type { Db, View } from './view.ts';

/** Of a longer prefix, only the last parts are shown. */
const crumbsMax = 6;

type Nouns = readonly [one: string, many: string];
const entryNouns: Nouns = ['entry', 'entries'];
const matchNouns: Nouns = ['match', 'matches'];

/** Without `parts`, which the server sends, the prefix is shown as the address has it. */
export function Breadcrumbs(props: { view: View; parts: readonly Part[] | undefined }): ReactNode {
  const {
    view: { db, prefix },
    parts = [],
  } = props;
  const isPending = props.parts === undefined && prefix !== '';
  const first = Math.max(0, parts.length - crumbsMax);
  const crumb = (length: number, label: ReactNode): ReactNode => (
    <li key={length}>
      {length > 0 && <Icon name="chevron-right" size={12} />}
      <Link
        className="truncate"
        href={hrefOf({ db, prefix: pathOf(parts.slice(0, length)) })}
        aria-current={length === parts.length && !isPending ? 'location' : undefined}
      >
        {label}
      </Link>
    </li>
  );
  return (
    <nav className="crumbs" aria-label="Prefix">
      <ol>
        {crumb(0, 'All keys')}
        {first > 0 && crumb(first, `${first} more`)}
        {parts.slice(first).map((part, at) => crumb(first + at + 1, <KeyPart part={part} />))}
        {isPending && (
          <li>
            <Icon name="chevron-right" size={12} />
            <code className="truncate">{prefix}</code>
          </li>
        )}
      </ol>
    </nav>
  );
}

/** `isWhole`: the rows are all the matches. */
export function Pager({
  view,
  sheet,
  isWhole,
}: {
  view: View;
  sheet: Sheet;
  isWhole: boolean;
}): ReactNode {
  const address = countAddressOf(view);
  const isFiltered = (view.filters ?? []).length > 0;
  const { previous, next, lines } = sheet;
  const button = (label: string, segment: string | null, page: Partial<View>): ReactNode => (
    // Unlike `disabled`, this keeps the keyboard's focus on the first and the last page.
    <Button
      small
      aria-disabled={segment === null}
      onClick={() => segment !== null && navigate(hrefOf({ ...firstPage(view), ...page }))}
    >
      {label}
    </Button>
  );
  return (
    <div className="browser-footer">
      <span className="muted">
        {isFiltered && isWhole ? plural(lines.length, ...matchNouns) : plural(lines.length, 'row')}
      </span>
      {isFiltered ? (
        !isWhole && <Matches key={address} db={view.db} address={address} />
      ) : (
        <Total key={address} address={address} nouns={entryNouns} />
      )}
      {(previous ?? next) !== null && (
        <nav className="row" aria-label="Pages of keys">
          {button('First', previous, {})}
          {button('Previous', previous, { before: previous ?? undefined })}
          {button('Next', next, { from: next ?? undefined })}
          {button('Last', next, { last: '1' })}
        </nav>
      )}
    </div>
  );
}

/** Counts one bounded step unasked, which is all of a small prefix. */
function Matches({ db, address }: { db: Db; address: string }): ReactNode {
  const first = useReading({
    queryKey: ['data', db, address],
    queryFn: async ({ signal }) => await api.get<CountStep>(address, signal),
  });
  const count =
    first.state === 'current'
      ? { count: first.data.count, isDone: first.data.cursor === '' }
      : undefined;
  const text = count && <output>{describeCount(count, matchNouns)}</output>;
  if (count?.isDone === true) return text;
  return (
    <Total address={address} nouns={matchNouns}>
      {text}
    </Total>
  );
}

type TotalProps = { address: string; nouns: Nouns };

/** Counting reads every key, so it waits to be asked. Until then, the children stand in for the count. */
function Total({ children, ...props }: TotalProps & { children?: ReactNode }): ReactNode {
  const [round, setRound] = useState(0);
  return (
    <>
      <Button small variant="ghost" onClick={() => setRound(round + 1)}>
        {round === 0 ? `Count all ${props.nouns[1]}` : 'Count again'}
      </Button>
      {round === 0 ? children : <RunningTotal key={round} {...props} />}
    </>
  );
}

function RunningTotal({ address, nouns }: TotalProps): ReactNode {
  const count = useCount(address);
  return (
    <output className="truncate">{count.error?.message ?? describeCount(count, nouns)}</output>
  );
}

export function describeCount({ count, isDone }: Count, nouns = entryNouns): string {
  if (count === undefined) return 'Counting…';
  return `${isDone ? '' : 'at least '}${plural(count, ...nouns)}`;
}
