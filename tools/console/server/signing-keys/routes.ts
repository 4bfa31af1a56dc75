/** The routes of the Signing keys page. types.ts lists them, and the node checks a key. */
import { Hono } from 'hono';
import type { Context } from 'hono';
import * as v from 'valibot';
import { SigningKeyClient } from '../../../../client/core/index.ts';
import type { Backend } from '../backend.ts';
import { readBody } from '../input.ts';
import type { SigningKey } from './types.ts';

const trimmed = v.pipe(v.string(), v.trim());
const addBody = v.object({ publicKey: v.string(), id: trimmed, label: trimmed });
const removeBody = v.object({ id: v.string() });

export function signingKeyRoutes(backend: Backend): Hono {
  const keysOf = (c: Context): SigningKeyClient => {
    // Throws for an embedded directory, which has no tokens.
    backend.cluster();
    return new SigningKeyClient(backend.database(c.req.query('db')).kv);
  };
  return new Hono()
    .get('/', async (c) => c.json<readonly SigningKey[]>(await keysOf(c).list()))
    .post('/', async (c) => {
      const key = await readBody(c, addBody);
      return c.json(await keysOf(c).add(key));
    })
    .delete('/', async (c) => {
      const { id } = await readBody(c, removeBody);
      await keysOf(c).remove(id);
      return c.json({});
    });
}
