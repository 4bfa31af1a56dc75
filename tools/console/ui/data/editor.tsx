/**
 * Creates or edits an entry. The draft belongs to the user: a live update never changes it, and is shown beside it. Only
 * the button that says so replaces a version other than the one that the draft began with.
 */
import { useMutation } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import type { ReactNode } from 'react';
import type { Entry, ExpiryChange, Saved, SaveRequest } from '../../server/data/types.ts';
import { api, ApiError, hasData, withQuery } from '../api/index.ts';
import { Button, CloseButton, Dialog, Field, lossOf, Notice, toast } from '../components/index.ts';
import { ExpiryField } from './expiry-field.tsx';
import { goTo, keySyntax } from './go-to.tsx';
import { useKeyDown } from './key-down.ts';
import { useEntry, useRefresh } from './queries.ts';
import { Key } from './text.tsx';
import { positionOf, StoredValue, ValueField } from './value-field.tsx';
import type { Db } from './view.ts';

/** Without an entry, `path` is only the start of the new key. */
export type EditorStart = { readonly db: Db; readonly path: string; readonly entry: Entry | null };

type Draft = {
  /** What the draft began with. */
  readonly base: Entry | null;
  readonly path: string;
  /** Undefined if the value is read-only. */
  readonly text: string | undefined;
  readonly expiry: ExpiryChange;
};

function draftOf(path: string, base: Entry | null): Draft {
  return { base, path, text: textOf(base), expiry: { kind: 'keep' } };
}

function textOf(entry: Entry | null): string | undefined {
  if (entry === null) return '';
  return 'text' in entry.source ? entry.source.text : undefined;
}

export function Editor({ start, onClose }: { start: EditorStart; onClose: () => void }): ReactNode {
  const { db } = start;
  const [draft, setDraft] = useState(() => draftOf(start.path, start.entry));
  const { base, path, text, expiry } = draft;
  /** A new key is looked at only once saving it has been tried. */
  const [triedPath, setTriedPath] = useState<string>();
  const reading = useEntry(db, base !== null || path === triedPath ? path : undefined);
  const stored = hasData(reading) ? reading.data : undefined;
  const refresh = useRefresh(db);
  const wrapper = useRef<HTMLDivElement>(null);
  const isEdited = text !== textOf(base);
  const isDirty = isEdited || expiry.kind !== 'keep' || path !== start.path;

  const save = useMutation({
    mutationFn: async (replaced: Entry | null) => {
      const request: SaveRequest = {
        key: path,
        versionstamp: replaced?.versionstamp ?? null,
        text: base !== null && replaced === base && !isEdited ? undefined : text,
        expiry,
      };
      return await api.put<Saved>(withQuery('/data/entry', { db }), request);
    },
    onSuccess: ({ key }) => {
      toast('Saved');
      onClose();
      // If this fails, the page says why on its own.
      if (start.entry === null) goTo(db, key).catch(() => undefined);
    },
    onError: () => setTriedPath(path),
    onSettled: () => void refresh(),
  });
  // The user's own write is no conflict, although the live update may arrive before the response.
  const current = save.isPending ? save.variables : stored === undefined ? base : stored.entry;
  const hasConflict = current?.versionstamp !== base?.versionstamp;

  const change = (changes: Partial<Draft>): void => {
    setDraft({ ...draft, ...changes });
    if (save.isError && !hasCode(save.error, 'OUTCOME_UNKNOWN')) save.reset();
  };
  const submit = async (): Promise<void> => {
    if (hasConflict) return;
    if (base !== null && !isDirty) onClose();
    else await save.mutateAsync(base);
  };
  useKeyDown((event) => {
    if (event.isComposing || event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
    wrapper.current?.querySelector('form')?.requestSubmit();
    event.preventDefault();
  });
  const keyProblem =
    save.error instanceof ApiError && save.error.at === 'key' ? save.error.message : undefined;

  return (
    <div className="editor" ref={wrapper}>
      <Dialog
        title={base === null ? 'New entry' : 'Edit entry'}
        wide
        db={db}
        loss={lossOf(save, isDirty)}
        isBusy={save.isPending}
        outcome={
          <>
            {hasConflict && (
              <Conflict
                draft={draft}
                current={current}
                onOverwrite={() => !save.isPending && save.mutate(current)}
                onDiscard={() => (current ? change(draftOf(path, current)) : onClose())}
              />
            )}
            {save.error && keyProblem === undefined && (
              <Failure error={save.error} hasConflict={hasConflict} />
            )}
          </>
        }
        onClose={onClose}
        onSubmit={submit}
        footer={
          <>
            <CloseButton>Cancel</CloseButton>
            <Button type="submit" variant="primary" busy={save.isPending} disabled={hasConflict}>
              Save
            </Button>
          </>
        }
      >
        {base === null ? (
          <Field label="Key" mono hint={keySyntax} error={keyProblem}>
            {(control) => (
              <input
                {...control}
                required
                autoComplete="off"
                spellCheck={false}
                value={path}
                onFocus={({ target }) => target.setSelectionRange(path.length, path.length)}
                onChange={(event) => change({ path: event.target.value })}
              />
            )}
          </Field>
        ) : (
          stored && <Key parts={stored.key} />
        )}
        <div className="versions">
          {text !== undefined && (
            <ValueField
              label={hasConflict ? 'Your draft' : 'Value'}
              text={text}
              error={save.error}
              onChange={(edited) => change({ text: edited })}
            />
          )}
          {hasConflict && current && <StoredValue entry={current} draft={text ?? ''} />}
        </div>
        <ExpiryField
          entry={current}
          value={expiry}
          onChange={(chosen) => change({ expiry: chosen })}
        />
      </Dialog>
    </div>
  );
}

function hasCode(error: Error, code: string): boolean {
  return error instanceof ApiError && error.code === code;
}

type ConflictProps = {
  draft: Draft;
  current: Entry | null;
  onOverwrite: () => void;
  onDiscard: () => void;
};

function Conflict({
  draft: { base, text },
  current,
  onOverwrite,
  onDiscard,
}: ConflictProps): ReactNode {
  const title =
    current === null
      ? 'This entry was deleted, or has expired'
      : base === null
        ? 'This key already has an entry'
        : 'This entry changed while you were editing';
  return (
    <Notice tone="warning" title={title}>
      <span className="conflict-actions row">
        <Button small onClick={onDiscard}>
          Discard my draft
        </Button>
        {(current !== null || text !== undefined) && (
          <Button small onClick={onOverwrite}>
            {current === null ? 'Create it again' : 'Overwrite with my draft'}
          </Button>
        )}
      </span>
    </Notice>
  );
}

/** Leaves out what the value's field or the conflict already says. */
function Failure({ error, hasConflict }: { error: Error; hasConflict: boolean }): ReactNode {
  if (positionOf(error) || (hasConflict && hasCode(error, 'CHECK_FAILED'))) return null;
  const isUnknown = hasCode(error, 'OUTCOME_UNKNOWN');
  return (
    <Notice
      tone={isUnknown ? 'warning' : 'danger'}
      title={isUnknown ? 'Outcome unknown' : 'Not saved'}
    >
      {error.message} {isUnknown && 'Saving again is safe: it cannot replace a newer version.'}
    </Notice>
  );
}
