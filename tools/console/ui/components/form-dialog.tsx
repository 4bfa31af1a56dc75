/**
 * The two common shapes of a `Dialog` (dialog.tsx). Each stays open with the error if its request fails.
 *
 *   <FormDialog title="Limits" db={name} action="Save" submit={save} onClose={onClose}>…fields…</FormDialog>
 *   <ConfirmDialog title="Drop it?" db={db} action="Drop" danger onConfirm={drop} onClose={onClose}>…</ConfirmDialog>
 *
 * A form that edits something stored takes its fields from `useDraft` (draft.ts).
 */
import { useMutation } from '@tanstack/react-query';
import type { UseMutationResult } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import { ApiError } from '../api/client.ts';
import { Button } from './button.tsx';
import { CloseButton, Dialog } from './dialog.tsx';
import type { DialogProps } from './dialog.tsx';
import { Field } from './field.tsx';

type Common = Pick<DialogProps, 'title' | 'db' | 'wide' | 'outcome' | 'onClose' | 'children'> & {
  /** The button's text, such as "Delete 12 keys". */
  action: string;
};

type Request = { readonly isPending: boolean; readonly error: Error | null };

/** The `loss` of a dialog with one request. "Not saved" would be a claim about a request that has no known outcome. */
export function lossOf({ isPending, error }: Request, isEdited: boolean): string | undefined {
  if (isPending) return 'The request goes on, and you will not see its result.';
  if (!isEdited) return undefined;
  return error instanceof ApiError && error.code === 'OUTCOME_UNKNOWN'
    ? 'What you have entered may or may not be saved.'
    : 'What you have entered is not saved.';
}

type FormProps<Result> = Common & {
  submit: UseMutationResult<Result, Error, void>;
  /** Set if a field shows the error. */
  hidesError?: boolean;
};

/** Once a field has changed, Escape and Back ask first. Cancel says what it does, and asks only during the request. */
export function FormDialog<Result>(props: FormProps<Result>): ReactNode {
  const { action, submit, hidesError = false, ...dialog } = props;
  const [isEdited, setIsEdited] = useState(false);
  const { isPending } = submit;
  return (
    <Dialog
      {...dialog}
      loss={lossOf(submit, isEdited)}
      error={hidesError ? null : submit.error}
      isBusy={isPending}
      onEdit={() => setIsEdited(true)}
      onSubmit={async () => await submit.mutateAsync()}
      footer={
        <>
          {isPending ? (
            <CloseButton>Close</CloseButton>
          ) : (
            <Button onClick={dialog.onClose}>Cancel</Button>
          )}
          <Button type="submit" variant="primary" busy={isPending}>
            {action}
          </Button>
        </>
      }
    />
  );
}

type ConfirmProps = Common & {
  danger?: boolean;
  /** Text that the user must type first, for what cannot be undone. */
  typeToConfirm?: string;
  /** The dialog closes when this succeeds. */
  onConfirm: () => Promise<unknown>;
};

export function ConfirmDialog(props: ConfirmProps): ReactNode {
  const { action, danger = false, typeToConfirm, onConfirm, children, ...dialog } = props;
  const [typed, setTyped] = useState('');
  const confirm = useMutation({ mutationFn: () => onConfirm() });
  const { isPending } = confirm;
  return (
    <Dialog
      {...dialog}
      loss={lossOf(confirm, false)}
      error={confirm.error}
      isBusy={isPending}
      onSubmit={async () =>
        await confirm.mutateAsync(undefined, { onSuccess: () => dialog.onClose() })
      }
      footer={
        <>
          <CloseButton>{isPending ? 'Close' : 'Cancel'}</CloseButton>
          <Button
            type="submit"
            variant={danger ? 'danger' : 'primary'}
            busy={isPending}
            disabled={typed !== (typeToConfirm ?? '')}
          >
            {action}
          </Button>
        </>
      }
    >
      {children}
      {typeToConfirm !== undefined && (
        <Field label={`Type ${typeToConfirm} to confirm`} mono>
          {(control) => (
            <input
              {...control}
              autoComplete="off"
              value={typed}
              onChange={(event) => setTyped(event.target.value)}
            />
          )}
        </Field>
      )}
    </Dialog>
  );
}
