/**
 * Strict parser of request heads (RFC 9112, RFC 9110 §5). It rejects any head that a proxy could read differently, to
 * prevent request smuggling.
 */

/** Immutable, and shared by requests whose heads differ only in Content-Length. */
export type RequestHead = {
  readonly method: string;
  /** The raw request target with its query: a path, `*` or an absolute URL. */
  readonly target: string;
  readonly minorVersion: 0 | 1;
  /** The connection is persistent (RFC 9112 §9.3). */
  readonly keepsAlive: boolean;
  /** `Expect: 100-continue` (RFC 9110 §10.1.1). */
  readonly expectsContinue: boolean;
  /** If false, the body length is Content-Length, or 0 without it. */
  readonly isChunked: boolean;
  /** The retained fields by lowercase name. Repeated ones are joined with ", " (RFC 9110 §5.3). */
  readonly fields: ReadonlyMap<string, string>;
};

export type ParsedHead = { readonly head: RequestHead; readonly contentLength: number };

/** Any other method is treated as a different protocol. */
const methods = new Set(['GET', 'HEAD', 'POST', 'PUT', 'DELETE', 'OPTIONS', 'TRACE', 'PATCH']);

/** Control characters, and line ends that are not CR LF. */
const invalidText = /[^\t\r\n -~\u0080-\u00ff]|\r(?!\n)|(?<!\r)\n/;
/** The target may have the bytes of UTF-8, because curl sends a query as it was typed. */
const requestLine = /^([A-Z]+) ([!-~\u0080-\u00f4]+) HTTP\/1\.([01])$/;
const validTarget = /^(?:\/|https?:\/\/[^/?]|\*$)/i;
const fieldName = /^[\w!#$%&'*+.^`|~-]+$/;
const validHost = /^[\w.~%!$&'()*+;=:[\]-]*$/;
const validLength = /^\d{1,15}$/;
const closes = /(?:^|,)[ \t]*close[ \t]*(?:,|$)/i;
const keepsAlive = /(?:^|,)[ \t]*keep-alive[ \t]*(?:,|$)/i;

/** Parses a head without its final empty line, retaining `fieldNames`. Returns 400 if malformed, 405 for CONNECT. */
export function parseRequestHead(
  text: string,
  fieldNames: ReadonlySet<string>,
): ParsedHead | 400 | 405 {
  if (invalidText.test(text)) return 400;
  const [first = '', ...lines] = text.split('\r\n');
  if (first.startsWith('CONNECT ')) return 405;
  const [, method = '', target = '', minor] = requestLine.exec(first) ?? [];
  if (!methods.has(method) || !validTarget.test(target)) return 400;
  const all = parseFields(lines);
  if (all === undefined) return 400;
  const minorVersion = minor === '1' ? 1 : 0;
  const host = all.get('host');
  // RFC 9112 §3.2. Repeated Host fields were joined with a comma, so they fail here.
  if (host === undefined ? minorVersion === 1 : !validHost.test(host)) return 400;
  const length = all.get('content-length');
  const encoding = all.get('transfer-encoding');
  if (length !== undefined && !validLength.test(length)) return 400;
  if (encoding !== undefined) {
    // RFC 9112 §6.1 allows rejecting both together, and treats Transfer-Encoding in HTTP/1.0 as faulty.
    if (length !== undefined || minorVersion === 0) return 400;
    if (encoding.toLowerCase() !== 'chunked') return 400;
  }
  const connection = all.get('connection') ?? '';
  const head = {
    method,
    target,
    minorVersion,
    keepsAlive: !closes.test(connection) && (minorVersion === 1 || keepsAlive.test(connection)),
    expectsContinue: minorVersion === 1 && all.get('expect')?.toLowerCase() === '100-continue',
    isChunked: encoding !== undefined,
    fields: new Map([...all].filter(([name]) => fieldNames.has(name))),
  } as const;
  return { head, contentLength: Number(length ?? 0) };
}

/** Returns undefined if a line is invalid. That covers obs-fold, since no name starts with whitespace. */
function parseFields(lines: readonly string[]): ReadonlyMap<string, string> | undefined {
  const fields = new Map<string, string>();
  for (const line of lines) {
    const colon = line.indexOf(':');
    const name = line.slice(0, Math.max(colon, 0)).toLowerCase();
    if (!fieldName.test(name)) return undefined;
    const value = trimWhitespace(line, colon + 1);
    const earlier = fields.get(name);
    fields.set(name, earlier === undefined ? value : `${earlier}, ${value}`);
  }
  return fields;
}

/** Trims `line` from `start`. A regular expression would be quadratic in the whitespace. */
function trimWhitespace(line: string, start: number): string {
  let [first, end] = [start, line.length];
  while (first < end && isWhitespace(line.charCodeAt(first))) first += 1;
  while (end > first && isWhitespace(line.charCodeAt(end - 1))) end -= 1;
  return line.slice(first, end);
}

function isWhitespace(code: number): boolean {
  return code === 0x20 || code === 0x09;
}
