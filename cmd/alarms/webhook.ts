/** Calls the URLs of `--alert` and `--ping`. Such a URL is a secret, so no error quotes any part of it. */
import { unescape } from 'node:querystring';
import { codeOf } from '../../base/errors.ts';
import { isError } from '../../base/realms.ts';
import { UsageError } from '../common/errors.ts';

const timeoutMs = 10_000;
/** Discord's flag against previews of links. */
const suppressEmbeds = 4;
const discordPath = /^\/api\/(?:v\d+\/)?webhooks\/\d+\/[^/]+\/?$/;

/** `source` names the option or variable. Throws `UsageError`. */
export function parseWebhook(source: string, text: string): URL {
  const url = URL.parse(text);
  if (url !== null && ['https:', 'http:'].includes(url.protocol)) return url;
  throw new UsageError(`${source} must be a URL that begins with https:// or http://`);
}

/** Returns the reason of a failure. */
export async function postMessage(url: URL, message: string): Promise<string | undefined> {
  const json = jsonFor(url, message);
  const target = new URL(url);
  // Otherwise Discord also confirms a message that it then drops.
  if (discordPath.test(url.pathname)) target.searchParams.set('wait', 'true');
  // A redirect would turn the post into a GET, which succeeds and delivers nothing.
  return await call(
    target,
    { method: 'POST', body: json ? JSON.stringify(json) : message, redirect: 'manual' },
    { 'content-type': json ? 'application/json' : 'text/plain; charset=utf-8' },
  );
}

/** Returns the reason of a failure. */
export async function ping(url: URL): Promise<string | undefined> {
  return await call(url, { method: 'GET' }, {});
}

/** ntfy shows the body as it is, and may run on any host. So plain text is the default. */
function jsonFor({ hostname, pathname }: URL, message: string): object | undefined {
  if (discordPath.test(pathname))
    return {
      // Within a block of code, Discord reads no markup.
      content: `\`\`\`\n${message.replaceAll(/`(?=`)/g, "'")}\n\`\`\``,
      allowed_mentions: { parse: [] },
      flags: suppressEmbeds,
    };
  if (hostname !== 'hooks.slack.com' && !/^\/(?:services|hooks)\/.|.\/slack$/.test(pathname))
    return undefined;
  const text = message
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    // Other services that take Slack's format notify everyone for these bare words.
    .replaceAll(/@(?=all|channel|everyone|here)/gi, '@\u200B');
  return { text, mrkdwn: false, unfurl_links: false };
}

async function call(
  url: URL,
  request: RequestInit,
  headers: Readonly<Record<string, string>>,
): Promise<string | undefined> {
  // `fetch` refuses a URL with a password, in an error that quotes it.
  const bare = Object.assign(new URL(url), { username: '', password: '' });
  const login = Buffer.from(unescape(`${url.username}:${url.password}`)).toString('base64');
  try {
    const response = await fetch(bare, {
      ...request,
      headers: bare.href === url.href ? headers : { ...headers, authorization: `Basic ${login}` },
      signal: AbortSignal.timeout(timeoutMs),
    });
    await response.body?.cancel();
    return response.ok ? undefined : `HTTP status ${response.status}`;
  } catch (error) {
    if (isError(error) && error.name === 'TimeoutError')
      return `no response within ${timeoutMs / 1000} s`;
    const code = isError(error) ? codeOf(error.cause) : undefined;
    return typeof code === 'string' ? code : 'no connection';
  }
}
