/** The text of a value: the draft, and the stored one to compare it with. */
import { useEffect, useRef } from 'react';
import type { ReactNode } from 'react';
import type { Entry } from '../../server/data/types.ts';
import { ApiError } from '../api/index.ts';
import { Button, CopyButton, Field } from '../components/index.ts';
import { describeExpiry } from './expiry-field.tsx';
import { ValueTree } from './value.tsx';

const samples: Readonly<Record<string, () => unknown>> = {
  Date: () => ({ $date: new Date().toISOString() }),
  bigint: () => ({ $bigint: '1' }),
  Bytes: () => ({ $bytes: '00ff' }),
  Map: () => ({ $map: [['key', 'value']] }),
  Set: () => ({ $set: [1, 2] }),
  KvU64: () => ({ $u64: '0' }),
};
/** Longer texts are shown without marks, which take an element for each line. */
const comparedLinesMax = 2000;

/** Returns the line and column of a mistake in the value. */
export function positionOf(error: Error | null): readonly [number, number] | undefined {
  return error instanceof ApiError && error.at !== 'key' ? error.at : undefined;
}

type Props = { label: string; text: string; error: Error | null; onChange: (text: string) => void };

export function ValueField({ label, text, error, onChange }: Props): ReactNode {
  const area = useRef<HTMLTextAreaElement>(null);
  useEffect(() => {
    const [line, column] = positionOf(error) ?? [];
    if (line === undefined || column === undefined || area.current === null) return;
    const before = area.current.value.split('\n', line - 1);
    const offset = before.reduce((sum, { length }) => sum + length + 1, column - 1);
    // A browser scrolls to the caret when it gets the focus, but not to a selection.
    area.current.setSelectionRange(offset, offset);
    area.current.blur();
    area.current.focus();
    area.current.setSelectionRange(offset, offset + 1);
  }, [error]);
  const insert = (json: unknown): void => {
    if (area.current === null) return;
    const { selectionStart, selectionEnd } = area.current;
    area.current.setRangeText(JSON.stringify(json), selectionStart, selectionEnd, 'end');
    area.current.focus();
    onChange(area.current.value);
  };
  return (
    <div className="value-field">
      <Field label={label} mono error={positionOf(error) && error?.message}>
        {(control) => (
          <textarea
            {...control}
            ref={area}
            placeholder='JSON, such as {"name": "Ada"} or "text"'
            spellCheck={false}
            autoCapitalize="off"
            value={text}
            onChange={(event) => onChange(event.target.value)}
          />
        )}
      </Field>
      <div className="samples">
        <span className="muted">Insert</span>
        {Object.entries(samples).map(([name, sample]) => (
          <Button
            key={name}
            small
            variant="ghost"
            aria-label={`Insert ${name}`}
            onClick={() => insert(sample())}
          >
            {name}
          </Button>
        ))}
      </div>
    </div>
  );
}

/** Marks the lines that `draft` lacks. */
export function StoredValue({ entry, draft }: { entry: Entry; draft: string }): ReactNode {
  const { source, value, versionstamp, expireAtMs } = entry;
  const own = new Set(draft.split('\n').map(contentOf));
  const mark = (text: string): ReactNode => {
    const lines = text.split(/(?<=\n)/);
    if (lines.length > comparedLinesMax) return text;
    return lines.map((line, at) =>
      own.has(contentOf(line)) ? line : <mark key={at}>{line}</mark>,
    );
  };
  return (
    <div className="field">
      <strong>Stored now</strong>
      <section className="stored input mono" aria-label="Stored now">
        {'text' in source && <CopyButton text={source.text} label="Copy the stored value" />}
        {'text' in source ? mark(source.text) : <ValueTree root={value} />}
      </section>
      <p>
        Versionstamp <code>{versionstamp}</code> · Expires: {describeExpiry(expireAtMs)}
      </p>
    </div>
  );
}

function contentOf(line: string): string {
  return line.trim().replace(/,$/, '');
}
