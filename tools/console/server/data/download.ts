/** Responds with a file. Whatever it contains, the browser saves it and does not show it. */
import type { Context } from 'hono';

const nameCharactersMax = 100;

/** `stem` may hold anything; `extension` only letters and digits. */
export type FileName = { readonly stem: string; readonly extension: string };

/**
 * Reads `content` as fast as the browser takes it. A failure before the first chunk is thrown. A later one breaks the
 * connection, so that the browser does not take part of the file for all of it.
 */
export async function download(
  c: Context,
  name: FileName,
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
  return c.body(body, 200, {
    'Content-Type': 'application/octet-stream',
    'Content-Disposition': dispositionOf(name),
  });
}

/** A name beyond ASCII needs the second form, of RFC 8187. */
function dispositionOf({ stem, extension }: FileName): string {
  const safe = stem
    .slice(0, nameCharactersMax)
    .replaceAll(/[^\p{L}\p{M}\p{N}_ .()+,@-]+/gu, '-')
    .replaceAll(/^[-. ]+|-$/g, '');
  const name = `${safe || 'kvorum'}.${extension}`;
  const ascii = name.replaceAll(/[^ -~]/gu, '_');
  const encoded = encodeURIComponent(name).replaceAll('(', '%28').replaceAll(')', '%29');
  return `attachment; filename="${ascii}"${ascii === name ? '' : `; filename*=UTF-8''${encoded}`}`;
}
