/** Returns false if the room is taken at any time from `from` until `to`, which are Dates. */
export async function book(kv, room, { from, to, guest }) {
  if (!(from.getTime() < to.getTime())) throw new TypeError('from must be before to');
  const prefix = ['bookings', room];
  return await kv.transaction(async (tx) => {
    // Bookings never overlap, so only the last one that starts before `to` matters.
    const last = tx.list({ prefix, end: [...prefix, to.getTime()] }, { reverse: true, limit: 1 });
    for await (const { value } of last) if (value.to > from) return false;
    tx.set([...prefix, from.getTime()], { from, to, guest });
    return true;
  });
}
