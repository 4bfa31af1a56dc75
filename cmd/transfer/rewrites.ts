/** Parses the options of rewrite-options.ts. */
import { encodeKey } from '../../api/model/index.ts';
import { shellWord } from '../../base/format.ts';
import { parseTimeField, type ExpiryRule, type Rewrites } from '../../tools/transfer/index.ts';
import { UsageError } from '../common/errors.ts';
import { parseDuration } from '../input/duration.ts';
import { valueOf } from '../input/parsed.ts';
import { parsePrefix } from '../kv/key-syntax.ts';
import type { RawImport } from './options.ts';

export function readRewrites(raw: RawImport, notes: Set<string>): Rewrites {
  const { expire = [], mapVersionstamps = [], keepVersionstamps = false } = raw;
  const expiries = expire.map((text) => {
    const rule = parseRule(text, raw.timeZone);
    // An empty shell variable gives this.
    if (rule.prefix.length === 0 && rule.ms !== undefined)
      notes.add(
        `--expire ${shellWord(text)} has an empty prefix, so it gives an expiry to every entry that has none`,
      );
    return rule;
  });
  const mappedPrefixes = mapVersionstamps.map((text) => encodeKey(parsePrefix(text)));
  return { expiries, mappedPrefixes, keepsVersionstamps: keepVersionstamps };
}

function parseRule(text: string, timeZone: string | undefined): ExpiryRule {
  const [, before, time = '', name] = /^(.*)=\s*(\{(.*)\}|[^=]*?)\s*$/s.exec(text) ?? [];
  if (before === undefined)
    throw new UsageError(
      `--expire: "${text}" needs a prefix and a time, as in sessions/=7d or 'links/={expiresAt}'; to drop the rules of the last pass, give --forget expire`,
    );
  const prefix = encodeKey(parsePrefix(before.trim()));
  if (name === undefined)
    return { prefix, ms: valueOf('--expire', parseDuration(time, { min: 1 })) };
  const field = parseTimeField(name, timeZone);
  if (field !== undefined) return { prefix, field };
  throw new UsageError(
    `--expire: "${time}" is not a field such as {expiresAt}, {exp:unix-seconds}, {exp:unix-ms} or {until:Europe/Berlin}`,
  );
}
