/**
 * The fields of a form that edits something stored. Send only `changes`, and let the server merge them, so that saving
 * one field does not undo what someone else has set in another meanwhile.
 *
 *   const draft = useDraft({ reads: '100', writes: '' });
 *   <TextField label="Reads" {...draft.field('reads')} />
 *   api.post(path, draft.changes)   // { reads: '200' }
 */
import { useState } from 'react';

type Draft<Values> = {
  readonly values: Values;
  /** The fields that differ from what the form opened with. */
  readonly changes: Partial<Values>;
  readonly field: <Name extends keyof Values>(
    name: Name,
  ) => { value: Values[Name]; onChange: (value: Values[Name]) => void };
};

/** Only the first `stored` counts. */
export function useDraft<Values extends Record<string, string | boolean>>(
  stored: Values,
): Draft<Values> {
  const [initial] = useState(stored);
  const [values, setValues] = useState(stored);
  const changes: Partial<Values> = {};
  for (const name in values) if (values[name] !== initial[name]) changes[name] = values[name];
  return {
    values,
    changes,
    field: (name) => ({
      value: values[name],
      onChange: (value) => setValues((latest) => ({ ...latest, [name]: value })),
    }),
  };
}
