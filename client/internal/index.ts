/** The parts from which the simulator builds a `Kv` on its own clock and network. The package does not export them. */
export { OutcomeUnknownError } from '../errors.ts';
export { Kv } from '../kv.ts';
export { keyedSender } from '../web/keyed-sender.ts';
export { Calls } from './calls.ts';
export type { Sender } from './sender.ts';
export { sessionSender } from './session-sender.ts';
