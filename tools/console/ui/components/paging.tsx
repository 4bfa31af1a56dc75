/** The controls of a list that the server searches and pages. */
import { useEffect, useState } from 'react';
import type { ReactNode } from 'react';
import { Button } from './button.tsx';

const typingMs = 200;

/** Returns `text` once it has not changed for a moment. */
export function useTyped(text: string): string {
  const [typed, setTyped] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setTyped(text), typingMs);
    return () => clearTimeout(timer);
  }, [text]);
  return typed;
}

export type Paging = {
  readonly text: string;
  readonly setText: (text: string) => void;
  /** The query parameters of the page. */
  readonly place: { readonly search: string; readonly after: string | undefined };
  /** Where each page after the first began, up to this page. */
  readonly starts: readonly string[];
  readonly setStarts: (starts: readonly string[]) => void;
};

/** Another search, or another `list`, begins at its first page. */
export function usePaging(list?: string): Paging {
  const [text, setText] = useState('');
  const search = useTyped(text.trim());
  const [pages, setPages] = useState({ list, search, starts: [] as readonly string[] });
  if (pages.search !== search || pages.list !== list) setPages({ list, search, starts: [] });
  const { starts } = pages;
  const setStarts = (next: readonly string[]): void => setPages({ list, search, starts: next });
  return { text, setText, place: { search, after: starts.at(-1) }, starts, setStarts };
}

type SearchProps = Pick<Paging, 'text' | 'setText'> & { label: string; placeholder: string };

export function SearchBox({ label, placeholder, text, setText }: SearchProps): ReactNode {
  return (
    <input
      type="search"
      className="input"
      aria-label={label}
      placeholder={placeholder}
      maxLength={128}
      autoComplete="off"
      autoCapitalize="off"
      spellCheck={false}
      value={text}
      onChange={(event) => setText(event.target.value)}
      // In a dialog, Enter would submit the form.
      onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
    />
  );
}

type PagerProps = {
  /** What is listed, in the plural. */
  noun: string;
  paging: Paging;
  rowCount: number;
  next: string | null;
  /** The rows are still those of another page. */
  isLoading: boolean;
};

export function Pager({ noun, paging, rowCount, next, isLoading }: PagerProps): ReactNode {
  const { starts, setStarts, place } = paging;
  if (next === null && starts.length === 0 && place.search === '' && !isLoading) return null;
  const status = rowCount === 0 ? `No ${noun} found` : `Page ${starts.length + 1}`;
  // Unlike `disabled`, `aria-disabled` keeps the keyboard's focus.
  const turnTo = (target: readonly string[] | false) => ({
    'aria-disabled': target === false,
    onClick: () => target !== false && setStarts(target),
  });
  return (
    <nav className="pager row" aria-label={`Pages of ${noun}`}>
      <output className="muted">{isLoading ? 'Loading…' : status}</output>
      <Button small {...turnTo(starts.length > 0 && starts.slice(0, -1))}>
        Previous
      </Button>
      <Button small {...turnTo(next !== null && !isLoading && [...starts, next])}>
        Next
      </Button>
    </nav>
  );
}
