/** What stands above and below the table: where it is, and how to move on. */
import { useState } from 'react';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { navigate } from 'wouter/use-browser-location';
import type { Part } from '../../server/data/types.ts';
import { Button, Icon, plural } from '../components/index.ts';
import { useCount } from './queries.ts';
import type { Count } from './queries.ts';
import type { Sheet } from './table/lines.ts';
import { KeyPart } from './text.tsx';
import { firstPage, hrefOf, pathOf } from './view.ts';
import type { Db, View } from './view.ts';

/** Of a longer prefix, only the last parts are shown. */
const crumbsMax = 6;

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

export function Pager({ view, sheet }: { view: View; sheet: Sheet }): ReactNode {
  const { db, prefix } = view;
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
      <span className="muted">{plural(lines.length, 'row')}</span>
      <Total key={prefix} db={db} prefix={prefix} />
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

/** Counting reads every key, so it waits to be asked. */
function Total(props: { db: Db; prefix: string }): ReactNode {
  const [round, setRound] = useState(0);
  return (
    <>
      <Button small variant="ghost" onClick={() => setRound(round + 1)}>
        {round === 0 ? 'Count all entries' : 'Count again'}
      </Button>
      {round > 0 && <RunningTotal key={round} {...props} />}
    </>
  );
}

function RunningTotal({ db, prefix }: { db: Db; prefix: string }): ReactNode {
  const count = useCount(db, prefix);
  return <output className="truncate">{count.error?.message ?? describeCount(count)}</output>;
}

export function describeCount({ count, isDone }: Count): string {
  if (count === undefined) return 'Counting…';
  return `${isDone ? '' : 'at least '}${plural(count, 'entry', 'entries')}`;
}
