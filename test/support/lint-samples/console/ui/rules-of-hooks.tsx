// Rejected by: react/rules-of-hooks
import { useId } from 'react';
export function Sample({ isShown }: { isShown: boolean }): string {
  if (!isShown) return '';
  return useId();
}
