// Rejected by: react/exhaustive-deps
import { useMemo } from 'react';
export function Sample({ text }: { text: string }): string {
  return useMemo(() => text.trim(), []);
}
