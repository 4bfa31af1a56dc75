/** The options that set a read's consistency level and staleness bounds. */
import type { Command } from 'commander';
import type { ReadOptions } from '../../client/core/index.ts';
import { parseChoice } from '../input/choice.ts';
import { dayMs, parseDuration } from '../input/duration.ts';
import { valueOf } from '../input/parsed.ts';
import { choiceOption } from '../common/choice-option.ts';
import { UsageError } from '../common/errors.ts';

const consistencies = ['strong', 'eventual'] as const;

export type RawReadOptions = {
  readonly consistency?: string;
  readonly maxStaleness?: string;
  readonly atLeast?: string;
  readonly withExpiry?: boolean;
  readonly withPrimaryKey?: boolean;
};

export function withReadOptions(command: Command): Command {
  return command
    .addOption(
      choiceOption(
        '--consistency <level>',
        'consistency of the read; strong by default',
        consistencies,
      ),
    )
    .option('--max-staleness <age>', 'eventual read that is at most this stale, such as 500ms')
    .option(
      '--at-least <versionstamp>',
      'eventual read that includes the commit with this versionstamp',
    );
}

/** A bound implies an eventual read, because a strong read needs none. Throws `UsageError`. */
export function parseReadOptions(raw: RawReadOptions): ReadOptions {
  const maxStalenessMs = parseAge(raw.maxStaleness);
  const atLeastVersionstamp = parseVersionstamp(raw.atLeast, '--at-least');
  const isBounded = maxStalenessMs !== undefined || atLeastVersionstamp !== undefined;
  const consistency = valueOf(
    '--consistency',
    parseChoice(raw.consistency ?? (isBounded ? 'eventual' : 'strong'), consistencies),
  );
  if (isBounded && consistency === 'strong') {
    throw new UsageError(
      '--max-staleness and --at-least apply only to eventual reads; remove them or --consistency strong',
    );
  }
  return {
    consistency,
    ...(maxStalenessMs !== undefined && { maxStalenessMs }),
    ...(atLeastVersionstamp !== undefined && { atLeastVersionstamp }),
    ...(raw.withExpiry === true && { withExpiry: true }),
    ...(raw.withPrimaryKey === true && { withPrimaryKey: true }),
  };
}

function parseAge(text: string | undefined): number | undefined {
  return text === undefined
    ? undefined
    : valueOf('--max-staleness', parseDuration(text, { max: dayMs }));
}

/** Throws a `UsageError` that names `option`. */
function parseVersionstamp(text: string | undefined, option: string): Uint8Array | undefined {
  if (text === undefined) return undefined;
  if (/^[0-9a-f]{20}$/i.test(text)) return Buffer.from(text, 'hex');
  throw new UsageError(`${option} ${text}: must be a versionstamp (20 hex digits)`);
}
