/** What several `backup` commands declare: the source, and the age keys. `inputs.ts` reads their values. */
import { Argument, Option } from 'commander';

export function sourceArgument(): Argument {
  return new Argument(
    '[source]',
    "file, directory, s3://BUCKET/PREFIX, or - for standard input (default: the cluster's continuous backup)",
  );
}

export function encryptToOption(): Option {
  return repeatable('--encrypt-to <recipient>', 'encrypt to a public age key, or a file of them');
}

export function identityOption(): Option {
  return repeatable('--identity <file>', 'file with the private age key of an encrypted backup');
}

function repeatable(flags: string, description: string): Option {
  return new Option(flags, `${description} (repeatable)`).argParser(
    (value, before: readonly string[] | undefined) => [...(before ?? []), value],
  );
}
