/**
 * The only messages of Kvorum that a program may parse. The clients and commands of 0.6.0 look for these words, so
 * never reword this file. Every other message may change.
 */
import type { ErrorFacts, StartingNode } from './errors.ts';

type Failure = ErrorFacts & { readonly message: string };

export function describeStart({ name, waitsFor }: StartingNode): string {
  return `${name} is starting, and waits for ${waitsFor}`;
}

/** Only the gRPC port sends the fields: a refusal on the HTTP port must be small, and may be plain text. */
export function startingNodeOf({ reason, starting, message }: Failure): StartingNode | undefined {
  if (starting !== undefined || (reason ?? 'STARTING') !== 'STARTING') return starting;
  const [, name, waitsFor] =
    /(?:^| )([!-~]+) is starting, and waits for ([ -~]+)/.exec(message) ?? [];
  return name === undefined || waitsFor === undefined ? undefined : { name, waitsFor };
}

// Refusals of requests.

/** Each begins a message. The stored result of a write has no field for the index, so this build also parses these. */
export const indexRefusals = {
  duplicate: (name: string): string =>
    `Another entry has the same value in the unique index "${name}"`,
  cannotCreate: (name: string): string => `Cannot create index "${name}"`,
  cannotCheck: (name: string): string => `Cannot check a key of index "${name}"`,
  building: (name: string): string => `Index "${name}" is still building`,
  failed: (name: string, article = 'The'): string => `${article} build of index "${name}" failed`,
};

export function indexNamedBy(code: string | undefined, message: string): string | undefined {
  return code === 'UNIQUE_VIOLATION' || code === 'INDEX_CONFLICT' || code === 'INDEX_NOT_READY'
    ? /index "([^"]+)"/i.exec(message)?.[1]
    : undefined;
}

/** Begins a plain `TypeError`, as in Deno. The unstorage driver then stores a blob. */
export const valueTooLarge = 'Value too large';

export function saysValueTooLarge(message: string): boolean {
  return message.startsWith(valueTooLarge);
}

export function describeUnknownMethod(path: string): string {
  return `the method ${path} is not implemented here`;
}

/** Tells the UNIMPLEMENTED of a node of 0.6.0, which has no details, from that of a proxy. The last wording is that of grpc-js. */
export function saysUnknownMethod(message: string): boolean {
  return /^(?:the method \S+ is not implemented here|this method is not served on|only watches, |The server does not implement the method)/.test(
    message,
  );
}

// Texts that the command line and the console rearrange.

export const headerHint = ': send it in the header "authorization: Bearer TOKEN"';

export function withoutHeaderHint(message: string): string {
  return message.replace(/: \w+ it in the header.*/, '');
}

export function describeUnavailableGroup(name: string, cause: string): string {
  return `group ${name} is unavailable: ${cause}`;
}

export function withGroupName(name: string, problem: string): string {
  return problem.startsWith(`group ${name} `) ? problem : `group ${name}: ${problem}`;
}

/** Ends a node's warning. */
export function suggestCommand(args: string): string {
  return `, run: kvorum ${args}`;
}

export function splitOffCommand(warning: string): readonly string[] {
  return warning.split(/, run: (?=kvorum )/);
}

/** The console shows one event for the equal texts of all nodes. */
export function describeElection(leader: string, term: number | null): string {
  return `${leader} leads in term ${term}`;
}

/** The message `Audit` of admin.proto. */
export type Audit = {
  readonly action: string;
  readonly outcome: string;
  readonly code: string;
  readonly fields: readonly { readonly name: string; readonly json: string }[];
};

/** Returns a text such as `database.drop done: name="shop"`. */
export function describeAudit({ action, outcome, code, fields }: Audit): string {
  const words = fields.map(({ name, json }) => ` ${name}=${json}`).join('');
  return `${action} ${outcome}${code && ` (${code})`}${words && `:${words}`}`;
}

// Output for operators, which Kvorum's own tools read as an operator would.

/** The IPC message that interrupts a command as Ctrl-C does, also on Windows. scripts/game.mjs sends it too. */
export const interruptMessage = 'kvorum:interrupt';

/** scripts/game.mjs waits for either line of `kvorum up`. */
export const nodesAreUp = 'the nodes are up';

export function describeNodesUp(count: number): string {
  return count === 1 ? '1 node up' : `${count} nodes up`;
}

/** The simulator's operator follows this advice. */
export const stopAdvice = {
  replaced: 'stop the old nodes',
  removed: 'stop its nodes first',
  followed: 'stop that one',
};

export function advisesStop(message: string): boolean {
  return Object.values(stopAdvice).some((advice) => message.includes(advice));
}

/** `kvorum chaos` looks for these lines, also in the logs of released nodes. */
export const logLines = {
  fatalError: 'fatal error, the node stops',
  cannotStart: 'the node cannot start',
  stopFailed: 'stopping failed',
  stopTimedOut: 'stopping took too long',
  logDamaged: 'the log is damaged',
  stateSetAside: 'set the damaged state aside',
  directoryKept: 'keeping the unusable directory until the others have a quorum',
  sendingSnapshot: 'sending a snapshot',
  snapshotInstalled: 'snapshot installed',
};
