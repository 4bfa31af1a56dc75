/** Responds with a file. Whatever it contains, the browser saves it and does not show it. */
import type { Context } from 'hono';

const nameCharactersMax = 100;

/**
 * Reads `content` as fast as the browser takes it. A failure before the first piece is thrown. A later one breaks the
 * connection, so that the browser does not take part of the file for all of it.
 */
export async function download(
  c: Context,
  name: { readonly stem: string; readonly extension: string },
  content: AsyncGenerator<Uint8Array>,
): Promise<Response> {
  // Hono discards the body of a response to HEAD, so nothing would ever end `content`.
  if (c.req.method === 'HEAD') return c.body(null);
  let first: IteratorResult<Uint8Array, unknown> | undefined = await content.next();
  const body = new ReadableStream<Uint8Array>(
    {
      pull: async (controller) => {
        const next = first ?? (await content.next());
        first = undefined;
        if (next.done === true) controller.close();
        else controller.enqueue(next.value);
      },
      cancel: async () => void (await content.return(undefined)),
    },
    { highWaterMark: 0 },
  );
  const stem = name.stem.replaceAll(/[^a-z0-9_]+/gi, '-').slice(0, nameCharactersMax);
  return c.body(body, 200, {
    'Content-Type': 'application/octet-stream',
    'Content-Disposition': `attachment; filename="${stem.replaceAll(/^-|-$/g, '') || 'kvorum'}.${name.extension}"`,
  });
}
