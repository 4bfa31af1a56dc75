import { useId } from 'react';
import type { ReactNode } from 'react';

type ControlProps = {
  id: string;
  className: string;
  'aria-invalid': boolean;
  'aria-describedby': string | undefined;
};

type FieldProps = {
  label: string;
  hint?: ReactNode;
  /** Takes the place of the hint. */
  error?: string | undefined;
  mono?: boolean;
  /** Renders an input, select or textarea: `{(control) => <input {...control} />}`. */
  children: (control: ControlProps) => ReactNode;
};

/** In a long form, the field may be far from the button that was pressed. */
function reveal(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: 'nearest' });
}

export function Field({ label, hint, error, mono = false, children }: FieldProps): ReactNode {
  const id = useId();
  const noteId = `${id}-note`;
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {children({
        id,
        className: mono ? 'input mono' : 'input',
        'aria-invalid': error !== undefined,
        'aria-describedby': (error ?? hint) === undefined ? undefined : noteId,
      })}
      {error === undefined ? (
        hint !== undefined && <p id={noteId}>{hint}</p>
      ) : (
        <p key={error} ref={reveal} id={noteId} className="field-error" role="alert">
          {error}
        </p>
      )}
    </div>
  );
}
