/** Compares an index with its entries in steps, for as long as the dialog is open. */
import { useEffect, useState } from 'react';
import type { ReactNode } from 'react';
import type { VerifyStep } from '../../server/indexes/types.ts';
import { api, withQuery } from '../api/index.ts';
import { Button, Dialog, Notice, plural } from '../components/index.ts';
import type { Db } from '../data/view.ts';
import { ProgressBar } from './progress.tsx';

const problemsMax = 20;

export function VerifyDialog({
  db,
  name,
  onClose,
}: {
  db: Db;
  name: string;
  onClose: () => void;
}): ReactNode {
  const [total, setTotal] = useState<VerifyStep & { tookMs: number }>();
  const [error, setError] = useState<Error>();
  const { checked = 0, problems = [], cursor, permille, tookMs = 0 } = total ?? {};
  const isRunning = cursor !== '' && problems.length < problemsMax && error === undefined;
  useEffect(() => {
    if (!isRunning) return undefined;
    const abort = new AbortController();
    const startedAt = performance.now();
    api
      .get<VerifyStep>(
        withQuery('/indexes/verify', { db, name, cursor: total?.cursor }),
        abort.signal,
      )
      .then(
        (step) =>
          setTotal({
            cursor: step.cursor,
            permille: step.permille ?? total?.permille,
            tookMs: (total?.tookMs ?? 0) + performance.now() - startedAt,
            checked: (total?.checked ?? 0) + step.checked,
            problems: [...(total?.problems ?? []), ...step.problems].slice(0, problemsMax),
          }),
        (failure: Error) => !abort.signal.aborted && setError(failure),
      );
    return () => abort.abort();
  }, [db, name, total, isRunning]);
  return (
    <Dialog
      title={`Verify ${name}`}
      db={db}
      onClose={onClose}
      outcome={
        <>
          {error && (
            <Notice tone="danger" title="The check did not finish">
              {error.message}
            </Notice>
          )}
          {cursor === '' && problems.length === 0 && (
            <Notice tone="ok">The index matches its entries.</Notice>
          )}
          {problems.length > 0 && (
            <Notice tone="danger">
              The index differs from its entries. Drop it and create it again.
              {problems.length === problemsMax &&
                ` These are the first ${problemsMax} differences.`}
            </Notice>
          )}
        </>
      }
      footer={
        <>
          {error && <Button onClick={() => setError(undefined)}>Continue</Button>}
          <Button onClick={onClose}>{isRunning ? 'Stop' : 'Close'}</Button>
        </>
      }
    >
      <p className="row">
        {isRunning && <span className="spinner" />}
        {plural(checked, 'entry', 'entries')} checked.
        {isRunning && (
          <ProgressBar
            label="Progress"
            permille={permille}
            remainingMs={permille ? (tookMs * (1000 - permille)) / permille : undefined}
          />
        )}
      </p>
      {problems.length > 0 && (
        <ul className="key-list">
          {problems.map((problem, at) => (
            <li key={at}>{problem}</li>
          ))}
        </ul>
      )}
    </Dialog>
  );
}
