/** The programs of server.test.ts, which run in Deno on the hosts. */

/** Takes notes, handles each through the queue, and counts the ticks of a cron job. */
export const app = `import './kvorum.js';

const kv = await Deno.openKv();
kv.listenQueue((id) => kv.set(['handled', id], true));
Deno.cron('tick', '* * * * *', () => kv.atomic().sum(['ticks'], 1n).commit());
const idsIn = async (name) => (await Array.fromAsync(kv.list({ prefix: [name] }))).map(({ key }) => key[1]);

export default {
  async fetch(request) {
    if (request.method === 'POST') {
      const id = crypto.randomUUID();
      await kv.atomic().set(['notes', id], ['a', 'private', 'note'].join('-').repeat(100)).enqueue(id).commit();
      return new Response(id + '\\n');
    }
    const ticks = Number((await kv.get(['ticks'])).value?.value ?? 0);
    return Response.json({ notes: await idsIn('notes'), handled: await idsIn('handled'), ticks });
  },
};
`;

/** Writes each message as a line of the file alarms. */
export const webhook = `
Deno.writeTextFileSync('alarms', '');
Deno.serve({ hostname: '10.77.0.100', port: 9001 }, async (request) => {
  Deno.writeTextFileSync('alarms', JSON.stringify(await request.text()) + '\\n', { append: true });
  return new Response();
});
`;

/** Posts notes to the host in the file target, and appends each acknowledged id to the file acknowledged. */
export const writer = `
while :; do
  id=$(curl -fsk -m 20 -X POST "https://$(cat target)/") && echo "$id" >> acknowledged
  sleep 0.3
done`;

/** Prints the proportional memory of all processes of a host in KiB, twice a second. */
export const memorySampler = `
while :; do
  cat /proc/[0-9]*/smaps_rollup 2> /dev/null | awk '/^Pss:/ { sum += $2 } END { print sum }'
  sleep 0.5
done`;
