import { toObject } from '../../base/realms.ts';

type Marks = { readonly digest?: unknown; readonly code?: unknown; readonly $$typeof?: unknown };

/**
 * Next.js and React throw from `fetch` or from a token function to stop a render, as when a page turns out to be dynamic.
 * That is no failure: it must reach the framework at once, and unchanged.
 */
export function isControlFlow(thrown: unknown): boolean {
  const { digest, code, $$typeof }: Marks = toObject(thrown);
  return (
    typeof digest === 'string' ||
    code === 'NEXT_STATIC_GEN_BAILOUT' ||
    $$typeof === Symbol.for('react.postpone')
  );
}
