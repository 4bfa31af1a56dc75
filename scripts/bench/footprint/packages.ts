/**
 * Documents that resemble Debian's list of packages in their fields, their size (about 840 bytes as JSON, with one in a
 * hundred above 2 KiB) and how well they compress. The same seed gives the same documents.
 */
import { createHash } from 'node:crypto';

import type { Random } from '../../../base/random.ts';
import { zipfianRanks } from '../load/zipfian.ts';

export type Document = Readonly<Record<string, unknown>>;

const consonants = 'tnsrldcmpbgfhkvwxz';
const vowels = 'eaiou';

function times(length: number, make: () => string): string[] {
  return Array.from({ length }, make);
}

export function makePackages(count: number, random: Random): readonly Document[] {
  const below = (limit: number): number => Math.floor(random.next() * limit);
  /** Draws from `size` texts, of which a few are common and most are rare. */
  const vocabulary = (size: number, make: () => string): (() => string) => {
    const [texts, nextRank] = [times(size, make), zipfianRanks(size, random)];
    return () => texts[nextRank()] ?? '';
  };
  const syllable = (): string => consonants.charAt(below(18)) + vowels.charAt(below(5));
  const word = vocabulary(20_000, () => times(1 + below(4), syllable).join(''));
  const name = (): string => times(2 + below(2), word).join('-');
  const version = (): string => `${below(10)}.${below(30)}.${below(10)}-${1 + below(5)}`;
  const team = vocabulary(2000, () => `Team ${name()} <${name()}@lists.example.org>`);
  const dependency = vocabulary(30_000, () => `lib${word()} (>= ${version()})`);
  const section = vocabulary(60, word);
  return Array.from({ length: count }, (_, number) => {
    const [own, release] = [name(), version()];
    const hash = (algorithm: string, text: string): string =>
      createHash(algorithm).update(`${number} ${text}`).digest('hex');
    // A long tail, as a few packages depend on hundreds.
    const dependencies = Math.min(500, Math.floor(5.4 / (1 - random.next()) ** 0.54));
    return {
      Package: own,
      Version: release,
      'Installed-Size': String(below(20_000)),
      Maintainer: team(),
      Architecture: below(2) === 0 ? 'all' : 'amd64',
      Depends: times(dependencies, dependency).join(', '),
      Description: times(4 + below(7), word).join(' '),
      Homepage: `https://example.org/${word()}/${own}`,
      'Description-md5': hash('md5', 'description'),
      Section: section(),
      Priority: 'optional',
      Filename: `pool/main/${own.charAt(0)}/${own}/${own}_${release}_amd64.deb`,
      Size: String(below(5_000_000)),
      MD5sum: hash('md5', 'file'),
      SHA256: hash('sha256', 'file'),
    };
  });
}
