export const indexScores = (kv) =>
  kv.createIndex('ranking', { on: ['scores'], depth: 1, fields: ['.'] });

export const addPoints = (kv, player, points) => kv.increment(['scores', player], Number(points));

export async function best(kv, limit) {
  const rows = [];
  for await (const { key } of kv.list({ prefix: ['ranking'] }, { reverse: true, limit }))
    rows.push({ points: key[1], player: key[2] });
  return rows;
}

export async function rankOf(kv, points) {
  // As a key part, `true` sorts after every player with these points.
  return 1 + (await kv.count({ prefix: ['ranking'], start: ['ranking', Number(points), true] }));
}
