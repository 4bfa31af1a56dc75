// All KV code of the guestbook. It uses only Deno's API, so this file is the same in Deno, Node.js and Bun.

// Deno Deploy has no queues, and Deno's own client refuses them on any remote database.
const hasQueue = Deno.env.get('GUESTBOOK_QUEUE') !== 'off';
const reportUrl = Deno.env.get('GUESTBOOK_REPORT_URL');
const sessionMs = 7 * 24 * 3_600_000;

const kv = await Deno.openKv();

/** Returns the id of a new session. */
export async function signIn(name) {
  const id = crypto.randomUUID();
  await kv.set(['sessions', id], name, { expireIn: sessionMs });
  return id;
}

export async function nameOf(session) {
  return (await kv.get(['sessions', session])).value;
}

/** Saves a note, and leaves the counting for later. */
export async function addNote(name, text) {
  const note = { id: `${Date.now()}-${crypto.randomUUID()}`, name, text };
  const commit = kv
    .atomic()
    .set(['notes', note.id], note)
    .set(['uncounted', note.id], true)
    // A watch takes keys, not prefixes.
    .set(['latest'], note);
  if (hasQueue) commit.enqueue(note.id);
  await commit.commit();
  return note;
}

export async function listNotes() {
  const notes = [];
  for await (const { value } of kv.list({ prefix: ['notes'] })) notes.push(value);
  return notes;
}

/** Yields the latest note, and then each newer one. It skips notes that a slow reader has missed. */
export function watchLatest() {
  return kv.watch([['latest']]);
}

export async function noteCount() {
  const { value } = await kv.get(['count']);
  return value instanceof Deno.KvU64 ? Number(value.value) : 0;
}

/** The check makes a note count once, even if its message is delivered twice or the job comes first. */
async function count(id) {
  const mark = await kv.get(['uncounted', id]);
  if (mark.value === null) return;
  await kv.atomic().check(mark).delete(mark.key).sum(['count'], 1n).commit();
}

if (hasQueue) void kv.listenQueue(count);

void Deno.cron('Count and report', '* * * * *', async () => {
  // Without a queue, this is what counts the notes.
  for await (const { key } of kv.list({ prefix: ['uncounted'] })) await count(key[1]);
  const report = `${await noteCount()} notes`;
  if (reportUrl === undefined) return console.log(report);
  const response = await fetch(reportUrl, { method: 'POST', body: report });
  await response.body?.cancel();
});
