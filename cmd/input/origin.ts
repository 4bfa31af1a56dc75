/** The origins of web pages, in the form in which browsers send them. */
import { parseList, type Parsed } from './parsed.ts';

export function parseOrigins(text: string): Parsed<string[]> {
  return parseList(text, parseOrigin);
}

function parseOrigin(text: string): Parsed<string> {
  if (text === '*') return { value: text };
  if (text.includes('*'))
    return { problem: `"${text}" is a pattern; name each origin, or write * for all` };
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || url.host === '') {
    return {
      problem: `"${text}" is not an origin, such as https://app.example.com or http://localhost:5173`,
    };
  }
  // `url.origin` is "null" for the schemes of apps and browser extensions.
  const origin = `${url.protocol}//${url.host}`;
  return url.href.replace(/\/$/, '') === origin
    ? { value: origin }
    : { problem: `"${text}" has more than a scheme, host and port; write ${origin}` };
}
