import type { ReactNode } from 'react';
import { ApiError } from '../api/client.ts';
import { Button } from './button.tsx';
import { toast } from './toast.tsx';

/** Safari copies only during a click, so text that is still loading is passed as a promise. */
export async function copy(text: string | Promise<string>): Promise<void> {
  const type = 'text/plain';
  const blob = Promise.resolve(text).then((loaded) => new Blob([loaded], { type }));
  try {
    if (typeof text === 'string') await navigator.clipboard.writeText(text);
    else await navigator.clipboard.write([new ClipboardItem({ [type]: blob })]);
    toast('Copied');
  } catch {
    const failure = await blob.catch((error: unknown) => error);
    // Over plain HTTP, browsers have a clipboard only for loopback addresses.
    const refusal = 'The browser does not allow copying here. Select the text instead.';
    toast(failure instanceof ApiError ? failure.message : refusal, 'danger');
  }
}

export function CopyButton({ text, label }: { text: string; label: string }): ReactNode {
  return (
    <Button variant="ghost" small icon="copy" aria-label={label} onClick={() => void copy(text)} />
  );
}

/** A command or a token, with a button that copies it. */
export function Copyable({
  text,
  label = 'Copy command',
}: {
  text: string;
  label?: string;
}): ReactNode {
  return (
    <div className="command">
      <code>{text}</code>
      <CopyButton text={text} label={label} />
    </div>
  );
}
