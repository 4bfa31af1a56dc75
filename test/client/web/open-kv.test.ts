import { expect, test } from 'vitest';
import * as web from '../../../client/web.ts';

const url = 'http://127.0.0.1:4512';

test.each([
  [undefined, 'openKv needs { endpoints'],
  [url, 'openKv needs { endpoints'],
  [{ endpoints: [url] }, 'token'],
  [{ endpoints: [], token: 'a' }, 'endpoints'],
  [{ endpoints: [url], token: 'a b' }, 'token must be ASCII'],
  [{ endpoints: ['127.0.0.1:4513'], token: 'a' }, 'not a URL'],
  [{ endpoints: [`${url}/?db=a`], token: 'a' }, 'not a URL'],
])('openKv(%j) is refused', async (options, message) => {
  await expect(web.openKv(options as web.OpenKvOptions)).rejects.toThrow(message);
});
