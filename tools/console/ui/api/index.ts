export { api, ApiError, downloadUrl, withQuery } from './client.ts';
export { useEventStream } from './event-stream.ts';
export { useSession } from './session.ts';
export { hasData, useReading } from './reading.ts';
export type { Reading } from './reading.ts';
