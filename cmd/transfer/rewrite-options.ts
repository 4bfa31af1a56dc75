/** The options with which an import changes what it copies. */
import type { Command } from 'commander';
import { collect } from '../common/collect.ts';

export function addRewriteOptions(command: Command): Command {
  return command
    .option(
      '--expire <prefix=time>',
      "expiry for the entries under a prefix that have none: a duration, as in sessions/=7d, or a field of the value, as in 'links/={expiresAt}'; can be repeated",
      collect,
    )
    .option(
      '--map-versionstamps <prefix>',
      "keep the order of keys that hold Deno Deploy's versionstamps; can be repeated",
      collect,
    )
    .option(
      '--keep-versionstamps',
      "leave Deno Deploy's versionstamps in keys unchanged, although new keys sort before them",
    );
}
