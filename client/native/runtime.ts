/** What a `Kv` takes from Node.js or Deno. */
import { setMaxListeners } from 'node:events';
import type { CallsDeps } from '../internal/calls.ts';
import { sessionSender } from '../internal/session-sender.ts';
import { deserializeV8 } from './v8-reader.ts';
import { serializeV8 } from './v8-writer.ts';

export const nativeRuntime: Required<Pick<CallsDeps, 'codec' | 'sender' | 'shareSignal'>> = {
  codec: { serialize: serializeV8, deserialize: deserializeV8 },
  sender: (calls) => sessionSender(calls, (task) => process.nextTick(task)),
  shareSignal: (signal) => setMaxListeners(0, signal),
};
