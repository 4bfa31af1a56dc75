/**
 * The words that releases 0.1.0 to 0.4.0 look for in the messages of this build. Never reword them. Any other message may
 * change, because decisions rest on codes and reasons.
 */

/** The released `kvorum/rate-limit` reads this refusal of an increment as "over the limit". */
export const bigintOverflow = 'a bigint must stay between -(2^127 - 1) and 2^127 - 1';

export function saysBigintOverflow(message: string): boolean {
  return message.includes(bigintOverflow);
}
