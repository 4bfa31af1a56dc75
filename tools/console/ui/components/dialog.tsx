/**
 * The one dialog. `FormDialog` and `ConfirmDialog` are its two common shapes, and `useOpenDialog` opens any of them.
 *
 *   <Dialog title="Import" db={db} error={start.error} outcome={<Progress … />} isBusy={isRunning}
 *           loss={isRunning ? 'The import stops.' : undefined} onSubmit={…} onClose={onClose}
 *           footer={<><CloseButton>Close</CloseButton><Button type="submit" …>Import</Button></>}>
 *
 * - Only the children scroll. `error` and `outcome` stay in view, above the footer.
 * - While `loss` is set, Escape, Back, Reload and `CloseButton` ask first. A click on the backdrop does nothing.
 * - A double click or a second Enter submits once.
 */
import { createContext, use, useId, useLayoutEffect, useRef, useState } from 'react';
import type { MouseEvent, ReactNode } from 'react';
import { ApiError } from '../api/client.ts';
import { useDatabaseLabel } from '../api/session.ts';
import { Button } from './button.tsx';
import { mayLose, useLeaveGuard } from './leave-guard.ts';
import { focusableWhileScrolling } from './scrolling.ts';
import { Notice } from './states.tsx';

export type DialogProps = {
  title: string;
  /** The database to name. `db={undefined}` names that of a request without `db`; omit it if there is none. */
  db?: string | undefined;
  wide?: boolean;
  /** What closing would lose now, as a sentence. */
  loss?: string | undefined;
  error?: Error | null | undefined;
  /** The progress or the result. */
  outcome?: ReactNode;
  /** Ignores a submit. */
  isBusy?: boolean;
  onClose: () => void;
  /** Called on Enter in a field, and by a button of the type `submit`. Not called again until its promise settles. */
  onSubmit?: () => unknown;
  /** Called when the user changes a field. */
  onEdit?: () => void;
  footer: ReactNode;
  children: ReactNode;
};

const LeaveContext = createContext<(() => void) | undefined>(undefined);

/** A modal form, open while it is mounted. The browser keeps the focus inside, and gives it back afterwards. */
export function Dialog(props: DialogProps): ReactNode {
  const { title, wide = false, loss, error, outcome, onClose, onEdit, footer, children } = props;
  const [database] = useState(useDatabaseLabel(props.db));
  const submit = useSingleSubmit(props);
  useLeaveGuard(loss, onClose);
  const id = useId();
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  const leave = (): void => {
    if (mayLose(loss)) onClose();
    else if (ref.current?.open === false) ref.current.showModal();
  };
  return (
    <dialog
      ref={ref}
      className={wide ? 'dialog dialog-wide' : 'dialog'}
      aria-labelledby={id}
      // These two events also come up from a dialog or a file input within this one.
      onCancel={(event) => {
        if (event.target !== ref.current || !event.cancelable) return;
        event.preventDefault();
        leave();
      }}
      // A browser closes the dialog at the second Escape in a row, whatever the page says.
      onClose={(event) => event.target === ref.current && leave()}
    >
      <form
        onChange={onEdit}
        onSubmit={(event) => {
          event.preventDefault();
          event.stopPropagation();
          submit();
        }}
      >
        <div className="dialog-header">
          <h2 id={id}>{title}</h2>
          {'db' in props && (
            <p className="muted">
              Database: <strong>{database}</strong>
            </p>
          )}
        </div>
        <div ref={focusableWhileScrolling} className="dialog-body stack">
          {children}
        </div>
        <div ref={focusableWhileScrolling} className="dialog-outcome stack">
          {error && <Failure error={error} />}
          {outcome}
        </div>
        <div className="dialog-footer row" onClickCapture={ignoreRepeatedClick}>
          <LeaveContext value={leave}>{footer}</LeaveContext>
        </div>
      </form>
    </dialog>
  );
}

/** For a footer. Asks first, as Escape does. */
export function CloseButton({ children }: { children: ReactNode }): ReactNode {
  return <Button onClick={use(LeaveContext)}>{children}</Button>;
}

function Failure({ error }: { error: Error }): ReactNode {
  return error instanceof ApiError && error.code === 'OUTCOME_UNKNOWN' ? (
    <Notice tone="warning" title="Outcome unknown">
      {error.message}
    </Notice>
  ) : (
    <Notice tone="danger">{error.message}</Notice>
  );
}

/** `isBusy` comes only with the next render, which a second click can precede. */
function useSingleSubmit({ isBusy = false, onSubmit }: DialogProps): () => void {
  const isSubmitting = useRef(false);
  return () => {
    if (isBusy || isSubmitting.current) return;
    const submitted = onSubmit?.();
    isSubmitting.current = true;
    // The caller shows a failure, as `error`.
    void Promise.allSettled([submitted]).then(() =>
      setTimeout(() => (isSubmitting.current = false)),
    );
  };
}

/** After a quick response, the second click of a double click would hit the next dialog's button, such as Done. */
function ignoreRepeatedClick(event: MouseEvent): void {
  if (event.detail < 2) return;
  event.preventDefault();
  event.stopPropagation();
}
