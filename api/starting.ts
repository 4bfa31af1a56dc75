/**
 * What a node says while it starts. It is the message of every refusal, because released clients and plain HTTP tools show
 * only that.
 */
export type StartingNode = {
  readonly name: string;
  /** Completes the sentence "The node waits for …". */
  readonly waitsFor: string;
};

export function describeStart({ name, waitsFor }: StartingNode): string {
  return `${name} is starting, and waits for ${waitsFor}`;
}

/** Finds the text of `describeStart` at the end of an error's message. */
export function parseStart(message: string): StartingNode | undefined {
  const [, name, waitsFor] =
    /(?:^| )([!-~]+) is starting, and waits for ([ -~]+)/.exec(message) ?? [];
  return name === undefined || waitsFor === undefined ? undefined : { name, waitsFor };
}
