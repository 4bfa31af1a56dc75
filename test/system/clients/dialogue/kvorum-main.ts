/** The interactive client in Node with Kvorum's client: `node kvorum-main.js URL`. */
import type { Kv } from '@deno/kv';
import { openKv } from '../../../../client/index.ts';
import { serveCommands } from './dialogue.ts';

const { DENO_KV_ACCESS_TOKEN: token = '' } = process.env; // oxlint-disable-line node/no-process-env -- the test passes the token this way
const endpoints = (process.argv[2] ?? '').split(',');
await serveCommands((await openKv({ endpoints, token })) as unknown as Kv);
