/** Tells the units that Kvorum has written, which an upgrade may replace, from edited ones. */
import { createHash } from 'node:crypto';
import { systemdUnit } from './templates.ts';

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex');

/** The SHA-256 of the units of 0.2.0, of 0.3.0, of 0.4.0 and 0.5.0, and of this release. */
export function releasedUnitHashes(): readonly string[] {
  const earlier = [
    'ae6ec6ab041468bf71743542200a6524084147e5ecd47f6494483dab97b37866',
    '96f6edecc9f5daad60749705ff55379f15774b1329f90c941f9b1a5f5c2fd0d1',
    'da733bc0caf561d1d37fba508cf81a1fe06723ccf2873a5298d23801ceff038c',
  ];
  return [...new Set([...earlier, hashOf(systemdUnit)])];
}

export function isReleasedUnit(text: string): boolean {
  return releasedUnitHashes().includes(hashOf(text));
}
