/** Returns the new total. */
export async function countView(kv, page, date = new Date()) {
  const { counters } = await kv
    .atomic()
    .increment(['views', page])
    .increment(['views', page, date.toISOString().slice(0, 10)])
    .commit();
  return counters?.[0]?.value;
}
