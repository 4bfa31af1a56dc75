/** Words the news of one check as one message of plain text. */
import type { CommandIo } from '../common/command-io.ts';
import type { News } from './track.ts';

/** Discord refuses more than 2,000 characters, and ntfy makes an attachment of more than 4,096 bytes. */
const messageBytesMax = 1800;
/** Three such parts and the heading fit into a message. */
const partBytesMax = 480;
/** A store's error may quote these. */
const secretVariables = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'];
/** A shorter value would also match ordinary words. */
const secretLengthMin = 8;

export function composeMessage(
  place: string,
  news: readonly News[],
  environment: CommandIo['environment'],
): string {
  const secrets = secretVariables
    .map((name) => environment[name] ?? '')
    .filter(({ length }) => length >= secretLengthMin);
  const line = (text: string): string =>
    shorten(secrets.reduce((rest, secret) => rest.replaceAll(secret, '[secret]'), text));
  // A finding on several nodes is tracked for each of them.
  const blocks = [...new Set(news.map((each) => linesOf(each).map(line).join('\n')))];
  let message = line(`Kvorum on ${place}`);
  for (const [position, block] of blocks.entries()) {
    const longer = `${message}\n\n${block}`;
    if (position > 0 && Buffer.byteLength(longer) > messageBytesMax)
      return `${message}\n\n${blocks.length - position} more began, last or ended: run kvorum doctor`;
    message = longer;
  }
  return message;
}

function linesOf(news: News): readonly string[] {
  if (news.kind === 'ends') return [`RESOLVED, no longer true: ${news.problem}`];
  const { severity, problem, remedy, command, runbook } = news.finding;
  return [
    `${severity.toUpperCase()}${news.kind === 'lasts' ? ', still' : ''}: ${problem}`,
    remedy,
    ...(command === null ? [] : [`$ ${command}`]),
    `see kvorum help ${runbook}`,
  ];
}

/** The name of a queue may hold line breaks, with which it could pass for another finding. */
function shorten(text: string): string {
  const plain = text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]+/gu, ' ').toWellFormed();
  const { read } = new TextEncoder().encodeInto(plain, new Uint8Array(partBytesMax));
  return read < plain.length ? `${plain.slice(0, read)}…` : plain;
}
