/** Runs the compatibility cases of Deno and `@deno/kv` against their own databases and, given a URL, against Kvorum. */
import { Command } from 'commander';
import { clusterClients } from '../system/clients/case.ts';
import { runCatalog } from '../system/clients/outcomes.ts';
import type { Outcomes } from '../system/clients/outcomes.ts';
import { fail, print } from '../../scripts/lib/report.ts';

function failuresOf(target: string, outcomes: Outcomes): readonly string[] {
  return clusterClients.flatMap((client) =>
    [...outcomes[client]].flatMap(([number, outcome]) =>
      outcome.kind === 'failed' ? [`case ${number}, ${client} on ${target}: ${outcome.why}`] : [],
    ),
  );
}

export const command: Command = new Command()
  .option('--url <url>', 'KV Connect URL of a database, which will be emptied')
  .option('--token <token>', 'its access token')
  .action(async ({ url, token }: { readonly url?: string; readonly token?: string }) => {
    if ((url === undefined) !== (token === undefined))
      command.error('error: give both --url and --token, or neither');
    const failures = [...failuresOf('its own database', await runCatalog({ path: ':memory:' }))];
    if (url !== undefined && token !== undefined) {
      failures.push(...failuresOf('Kvorum', await runCatalog({ path: url, token })));
    }
    for (const failure of failures) fail(failure);
    print(`${failures.length} failed`);
  });
