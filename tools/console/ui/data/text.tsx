/** Stored text and keys, shown so that two that differ also look different. */
import { Fragment } from 'react';
import type { ReactNode } from 'react';
import type { Part } from '../../server/data/types.ts';

/** The selector and joiner within an emoji, which are visible as part of it. */
const inEmoji = String.raw`(?<=\p{Extended_Pictographic})\uFE0F|\u200D(?=\p{Extended_Pictographic})`;
const invisible = new RegExp(
  String.raw`((?:(?! |${inEmoji})[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}])+)`,
  'gu',
);
const shortEscapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** Writes `run` as JavaScript's escapes. */
function escape(run: string): string {
  return run.replaceAll(/./gsu, (character) => {
    const hex = (character.codePointAt(0) ?? 0).toString(16);
    return (
      shortEscapes[character] ?? (hex.length > 4 ? `\\u{${hex}}` : `\\u${hex.padStart(4, '0')}`)
    );
  });
}

type TextProps = { text: string; breaksLines?: boolean };

/** Shows control, format and unusual space characters as marked escapes. */
export function Visible({ text, breaksLines = false }: TextProps): ReactNode {
  return (
    <bdi>
      {text.split(invisible).map((run, at) =>
        // Odd positions hold the matches.
        at % 2 === 0 ? (
          run
        ) : (
          <Fragment key={at}>
            <span className={/[^\n\r\t]/.test(run) ? 'escape tone-danger' : 'escape tone-neutral'}>
              {escape(run)}
            </span>
            {breaksLines && run.includes('\n') && <br />}
          </Fragment>
        ),
      )}
    </bdi>
  );
}

export function Quoted({ isCut = false, ...text }: TextProps & { isCut?: boolean }): ReactNode {
  return (
    <>
      <span className="punctuation">"</span>
      <Visible {...text} />
      <span className="punctuation">{isCut ? '…' : '"'}</span>
    </>
  );
}

export function KeyPart({ part: { type, text } }: { part: Part }): ReactNode {
  return (
    <code className={`part part-${type}`} title={type}>
      {type === 'string' ? <Quoted text={text} /> : type === 'bytes' ? `0x${text}` : text}
    </code>
  );
}

export function Key({ parts }: { parts: readonly Part[] }): ReactNode {
  return (
    <code className="key">
      <span className="punctuation">[</span>
      {parts.map((part, at) => (
        <Fragment key={at}>
          {at > 0 && <span className="punctuation">, </span>}
          <KeyPart part={part} />
        </Fragment>
      ))}
      <span className="punctuation">]</span>
    </code>
  );
}

/** Completes the phrase "the entries …". */
export function Scope({
  db,
  parts,
}: {
  db: string | undefined;
  parts: readonly Part[];
}): ReactNode {
  const name = db !== undefined && <strong> {db}</strong>;
  if (parts.length === 0) return <>in the whole database{name}</>;
  return (
    <>
      under <Key parts={parts} />
      {name && <> in the database{name}</>}
    </>
  );
}

/** The key as a JavaScript expression. */
export function keyLiteral(parts: readonly Part[]): string {
  const literals = parts.map(({ type, text }) => {
    if (type === 'string') return JSON.stringify(text).replaceAll(invisible, escape);
    if (type !== 'bytes') return text;
    return `new Uint8Array([${(text.match(/../g) ?? []).map((byte) => `0x${byte}`).join(', ')}])`;
  });
  return `[${literals.join(', ')}]`;
}

/** A field's path for display. The backslashes that keep a dot or a bracket within a name are only for typing. */
export function unescapeField(field: string): string {
  return field.replaceAll(/\\([.[\\])/g, '$1');
}
