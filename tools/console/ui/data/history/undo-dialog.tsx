/** An undo in its steps: the preview, the confirmation and the result. */
import type { ReactNode } from 'react';
import type { Undo, UndoKeys, UndoOutcome, UndoRequest } from '../../../server/history/types.ts';
import {
  Button,
  Dialog,
  formatCount,
  formatDateTime,
  Loading,
  Notice,
  plural,
  sentence,
  withLocalTimes,
} from '../../components/index.ts';
import { Key, Scope, Visible } from '../text.tsx';

const effectKinds = ['restored', 'reverted', 'removed'] as const;
const leftKinds = ['writtenSince', 'tied', 'refused', 'tooLarge'] as const;

const labels = {
  restored: 'brought back after a deletion',
  reverted: 'set to the earlier value',
  removed: 'deleted, because the span created the entry',
  writtenSince: 'written again since',
  tied: 'in one commit with a key that stays',
  refused: 'refused by the database',
  tooLarge: 'in commits that are too large to undo at once',
};

const commitKinds = { deletes: 'that deleted', sets: 'that set' };

type Props = {
  /** Undefined if another has taken its place. */
  undo: Undo | undefined;
  isBusy: boolean;
  error: Error | null;
  onPreview: (request: UndoRequest) => void;
  onConfirm: () => void;
  onClose: () => void;
};

export function UndoDialog(props: Props): ReactNode {
  const { undo, isBusy, error, onPreview, onConfirm, onClose } = props;
  const isPreview = undo?.isPreview === true;
  const outcome = undo?.state === 'done' ? undo.outcome : undefined;
  const count = outcome ? changedKeys(outcome) : 0;
  const footer = (
    <>
      <Button onClick={onClose}>{isPreview ? 'Cancel' : 'Close'}</Button>
      {isPreview && count > 0 && (
        <Button variant="danger" busy={isBusy} onClick={onConfirm}>
          Undo {plural(count, 'key')}
        </Button>
      )}
    </>
  );
  return (
    <Dialog
      wide
      title={isPreview ? 'Preview of the undo' : 'Undo'}
      db={undo?.db ?? undefined}
      loss={isPreview && undo.state !== 'failed' ? 'The preview is discarded.' : undefined}
      error={error}
      outcome={undo && <Outcome undo={undo} />}
      footer={footer}
      onClose={onClose}
    >
      {undo ? (
        <Progress undo={undo} />
      ) : (
        <Notice tone="warning">
          The console no longer has this undo. A new preview shows what is left to undo.
        </Notice>
      )}
      {isPreview && outcome && (undo.request.isPartial || outcome.left.tied.count > 0) && (
        <div className="choice">
          <label>
            <input
              type="checkbox"
              checked={undo.request.isPartial}
              onChange={({ target }) => onPreview({ ...undo.request, isPartial: target.checked })}
            />
            Also undo commits in part
            <span className="muted">
              This helps if all commits share a counter. It can break what a program writes
              together.
            </span>
          </label>
        </div>
      )}
    </Dialog>
  );
}

function changedKeys({ inside, outside }: UndoOutcome): number {
  return effectKinds.reduce((sum, kind) => sum + inside[kind].count + outside[kind].count, 0);
}

function Progress({ undo }: { undo: Undo }): ReactNode {
  const { request, isPreview } = undo;
  return (
    <>
      <p>
        The commits {request.only === null ? 'that changed' : commitKinds[request.only]} keys{' '}
        <Scope db={undefined} parts={undo.prefix} />, from {formatDateTime(request.fromMs)} to{' '}
        {formatDateTime(request.toMs)}.
      </p>
      {undo.state === 'running' && (
        <>
          <Loading label={isPreview ? 'Reading the backup' : 'Undoing'} />
          <p className="muted">
            This takes as long as a restore.{' '}
            {isPreview ? 'Nothing is written yet.' : 'It goes on if you close this page.'}
          </p>
        </>
      )}
      {undo.state === 'done' && (
        <>
          <Group title="Under the prefix" kinds={effectKinds} keys={undo.outcome.inside} />
          <Group
            title="Outside the prefix, in the same commits"
            kinds={effectKinds}
            keys={undo.outcome.outside}
          />
          <Group title="Left unchanged" kinds={leftKinds} keys={undo.outcome.left} />
        </>
      )}
    </>
  );
}

function Outcome({ undo }: { undo: Undo }): ReactNode {
  const { isPreview } = undo;
  if (undo.state === 'running') return null;
  if (undo.state === 'failed') {
    return (
      <Notice tone="danger">
        {sentence(withLocalTimes(undo.message))}{' '}
        {isPreview
          ? 'Nothing was written.'
          : 'Some keys may already be undone. It is safe to undo the same span again.'}
      </Notice>
    );
  }
  const { outcome } = undo;
  const { commits, alreadyUndone, expired, left } = outcome;
  const count = changedKeys(outcome);
  const leftCount = leftKinds.reduce((sum, kind) => sum + left[kind].count, 0);
  const summary = [
    `Found ${plural(commits, 'commit')}.`,
    count === 0 && (isPreview ? 'There is nothing to write.' : 'Nothing was written.'),
    count > 0 && `${isPreview ? 'This would undo' : 'Undid'} ${plural(count, 'key')}.`,
    leftCount > 0 && `Left unchanged: ${plural(leftCount, 'key')}.`,
    alreadyUndone > 0 && `Already undone: ${plural(alreadyUndone, 'commit')}.`,
    expired > 0 && `Expired by now: ${plural(expired, 'key')}.`,
  ];
  return (
    <Notice tone={leftCount > 0 ? 'warning' : isPreview ? 'neutral' : 'ok'}>
      {summary.filter((text) => text !== false).join(' ')}
    </Notice>
  );
}

function Group<Kind extends keyof typeof labels>(props: {
  title: string;
  kinds: readonly Kind[];
  keys: Readonly<Record<Kind, UndoKeys>>;
}): ReactNode {
  const { title, keys } = props;
  const kinds = props.kinds.filter((kind) => keys[kind].count > 0);
  if (kinds.length === 0) return null;
  return (
    <section className="undo-keys" aria-label={title}>
      <h3>{title}</h3>
      {kinds.map((kind) => (
        <Examples key={kind} label={labels[kind]} keys={keys[kind]} />
      ))}
    </section>
  );
}

function Examples({ label, keys }: { label: string; keys: UndoKeys }): ReactNode {
  const { count, examples } = keys;
  return (
    <details>
      <summary>
        <strong>{plural(count, 'key')}</strong> {label}
      </summary>
      <ul>
        {examples.map(({ key, message }, at) => (
          <li key={at}>
            <Key parts={key} /> {message !== undefined && <Visible text={message} />}
          </li>
        ))}
        {count > examples.length && (
          <li className="muted">and {formatCount(count - examples.length)} more</li>
        )}
      </ul>
    </details>
  );
}
