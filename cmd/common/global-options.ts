/** Parses and validates the options that all client commands share. */
import type { Command } from 'commander';
import { defaultPorts } from '../config/settings.ts';
import { formatAddress, parseAddress } from '../input/address.ts';
import { parseChoice } from '../input/choice.ts';
import { dayMs, parseDuration } from '../input/duration.ts';
import { parseList, valuesOf } from '../input/parsed.ts';
import type { Parsed } from '../input/parsed.ts';
import { UsageError } from './errors.ts';
import type { Terminal } from './terminal-text.ts';

export const outputFormats = ['table', 'json', 'ndjson', 'raw'] as const;
export type OutputFormat = (typeof outputFormats)[number];

export const defaultEndpoints = '127.0.0.1:4513,127.0.0.1:4523,127.0.0.1:4533';

export type GlobalOptions = Terminal & {
  /** host:port, or https://host:port. */
  readonly endpoints: readonly string[];
  readonly format: OutputFormat;
  readonly timeoutMs: number;
  /** Prints only data and errors. */
  readonly quiet: boolean;
  readonly verbose: boolean;
  /** File with the caller's token. */
  readonly tokenFile: string | undefined;
  /** File with the trusted CA certificates. Defaults to those of Node.js. */
  readonly caFile: string | undefined;
  /** Defaults to the token's database, or else to the default database. */
  readonly database: string | undefined;
};

export type RawGlobalOptions = {
  readonly endpoint?: string;
  readonly output?: string;
  readonly timeout?: string;
  readonly quiet?: boolean;
  readonly color?: boolean;
  readonly verbose?: boolean;
  readonly tokenFile?: string;
  readonly tlsCa?: string;
  readonly db?: string;
};

type Io = {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly stdoutIsTerminal: boolean;
  readonly stdoutColumns?: number | undefined;
};

/** Throws one `UsageError` that lists every invalid option. */
export function readGlobalOptions(raw: RawGlobalOptions, io: Io): GlobalOptions {
  const { environment } = io;
  const { endpoint, output, timeout, db } = valuesOf({
    endpoint: parseList(
      raw.endpoint ?? environment['KVORUM_ENDPOINT'] ?? defaultEndpoints,
      parseEndpoint,
    ),
    output: parseChoice(raw.output ?? 'table', outputFormats),
    timeout: parseDuration(raw.timeout ?? '5s', { min: 1, max: dayMs }),
    db: parseDatabase(raw.db),
  });
  return {
    endpoints: endpoint,
    format: output,
    timeoutMs: timeout,
    quiet: raw.quiet ?? false,
    verbose: raw.verbose ?? false,
    tokenFile: raw.tokenFile,
    // An empty variable counts as unset.
    caFile: raw.tlsCa ?? (environment['KVORUM_TLS_CA'] || undefined),
    database: db,
    ...readTerminal(raw, io),
  };
}

export function readTerminal({ color = true }: RawGlobalOptions, io: Io): Terminal {
  if (!io.stdoutIsTerminal) return { color: false };
  return {
    color: color && (io.environment['NO_COLOR'] ?? '') === '',
    columns: io.stdoutColumns ?? Infinity,
  };
}

/** Rejects `--output` for text-only commands, so that a script never gets prose where it asked for JSON. */
export function requireTextOutput(command: Command): void {
  const { output = 'table' } = command.optsWithGlobals<RawGlobalOptions>();
  if ('value' in parseChoice(output, ['table'])) return;
  throw new UsageError(
    `--output: ${command.name()} supports text output only; use its exit code in scripts`,
  );
}

/** Normalizes an endpoint to `host:port` or `https://host:port`. A URL without a port has that of its scheme. */
function parseEndpoint(text: string): Parsed<string> {
  const [, scheme = '', rest = ''] = /^(https?:\/\/)?(.*?)\/?$/is.exec(text) ?? [];
  const isTls = scheme.toLowerCase() === 'https://';
  const port = scheme === '' ? defaultPorts.grpc : isTls ? 443 : 80;
  if (rest.includes('/')) return { problem: `"${text}" is not HOST:PORT or https://HOST:PORT` };
  const address = parseAddress(rest, { host: '127.0.0.1', port });
  if ('problem' in address) return address;
  return { value: `${isTls ? 'https://' : ''}${formatAddress(address.value)}` };
}

export function parseDatabase(value: string | undefined): Parsed<string | undefined> {
  if (value === undefined || /^[a-z0-9._-]{1,64}$/.test(value)) return { value };
  return {
    problem: `"${value}" is not a valid database name: 1 to 64 of a-z, 0-9, ".", "_" and "-"`,
  };
}
