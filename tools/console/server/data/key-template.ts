/** The field Key of an import. A shell would remove spaces and quotes around a template, but a form keeps them. */
import { invalidRequest } from '../errors.ts';

/** Each would silently become a part of every key. An escape gives the character itself. */
const mistakes: readonly (readonly [pattern: RegExp, problem: string])[] = [
  [/^\[|\]$/, 'must be written as a path such as users/{id}, not as JSON'],
  [
    /(?:^|\/)[\s\p{Cf}]|[\s\p{Cf}](?:$|\/)/u,
    'has a space at the start or end of a part; remove the space, or write %20 to keep it',
  ],
  [
    /(?:^|\/)["'`“‘]|["'`”’](?:$|\/)/,
    'has a quote at the start or end of a part; write it without quotes, as in users/{id}',
  ],
  [
    /\$\{/,
    'has a dollar sign before a field; write it as users/{id}, or write %24 to keep the sign',
  ],
];

/** Returns undefined for a blank field. Throws an `ApiError`. */
export function readKeyTemplate(text: string | undefined): string | undefined {
  const template = text?.trim() ?? '';
  // The name of a field may hold any of those characters.
  const outline = template.replaceAll(/\{[^{}]*\}/g, '{}');
  const [, problem] = mistakes.find(([pattern]) => pattern.test(outline)) ?? [];
  if (problem !== undefined) throw invalidRequest(`“Key” ${problem}`);
  return template === '' ? undefined : template;
}
