/** The states of a queued message. A name's position is its number in `MessageState` of queue.proto, which defines them. */
export const messageStates = ['unknown', 'due', 'delayed', 'held', 'running'] as const;

/** The state of a queued message: `due`, `delayed`, `held`, `running` or `unknown`. */
export type MessageState = (typeof messageStates)[number];

/** A state of a later release is unknown. */
export function messageStateOf(number: number): MessageState {
  return messageStates[number] ?? 'unknown';
}
