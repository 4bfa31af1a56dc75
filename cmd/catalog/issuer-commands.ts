/** Declares the `issuer` commands. */
import { Command } from 'commander';
import { collect } from '../common/collect.ts';
import type { Run } from '../common/context.ts';
import { issuerHelp } from '../help.ts';
import { withConfirmation } from './catalog-commands.ts';
import { listIssuers, removeIssuer, setIssuer, type SetOptions } from './issuers.ts';

export function issuerCommand(run: Run): Command {
  const set = new Command('set')
    .description("accept an identity provider's tokens, or change what they allow")
    .argument('<issuer>', 'the "iss" of its tokens, such as https://id.example/')
    .requiredOption(
      '--audience <audience>',
      'the "aud" of its tokens; repeat it for several',
      collect,
    )
    .option(
      '--read <prefix>',
      "prefix that a user may read, such as 'users/$sub'; repeat it for several",
      collect,
    )
    .option('--write <prefix>', 'prefix that a user may write; repeat it for several', collect)
    .option(
      '--require <claim=value>',
      'accept only tokens whose claim has this value; null means absent; repeat it for several',
      collect,
    )
    .option(
      '--refuse <claim=value>',
      'refuse the tokens whose claim has this value; repeat it for several',
      collect,
    )
    .option('--allow-anonymous', 'accept the tokens of anonymous users')
    .option('--allow-pending', 'accept the tokens of pending sessions')
    .option(
      '--trust-claim <claim>',
      'a claim that your users cannot edit, although users often can; repeat it for several',
      collect,
    )
    .option('--keys-url <url>', 'URL of its JWK Set (default: found by OpenID discovery)')
    .option('--keys <file>', 'a file with a JWK Set, a JWK or PEM, in place of a URL')
    .action((name: string, raw: SetOptions, command: Command) =>
      run(command, (context) => setIssuer(context, name, raw)),
    );
  const list = new Command('list')
    .description('list the issuers that a database trusts')
    .action((_: unknown, command: Command) => run(command, listIssuers));
  const remove = new Command('remove')
    .description('remove an issuer, which ends its tokens and their streams')
    .argument('<issuer>', 'as shown by kvorum issuer list')
    .option('--dry-run', 'show what would happen without doing it')
    .option('--yes', 'skip the confirmation prompt of a terminal')
    .action(withConfirmation(run, removeIssuer));
  const issuers = new Command('issuer')
    .description('manage the identity providers whose tokens a database accepts')
    .addHelpText('after', issuerHelp);
  for (const each of [set, list, remove]) issuers.addCommand(each);
  return issuers;
}
