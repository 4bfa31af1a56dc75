/** The rules. Everyone guesses at the same secret number, and the first to find it gets a point. */
import { randomInt } from 'node:crypto';

const week = 7 * 24 * 60 * 60_000;
const newRound = (id, champion) => ({ id, champion, secret: randomInt(1, 101) });

/** What a player's browser may do in the database. An index is readable if its entries are. */
export const rightsOf = (name) => ({
  read: [['scores'], ['inbox', name]],
  write: [['inbox', name]],
});

/** Changes nothing at a later start. */
export async function setUp(kv) {
  await kv.createIndex('leaderboard', { on: ['scores'], depth: 1, fields: ['points'] });
  const isAbsent = { key: ['round'], versionstamp: null };
  await kv.atomic().check(isAbsent).set(['round'], newRound(1, null)).commit();
}

/** If two players are right at once, one wins, and the other's callback runs again in the next round. */
export function guess(kv, name, number) {
  return kv.transaction(async (tx) => {
    const { value: round } = await tx.get(['round']);
    if (number < round.secret) return { round: round.id, verdict: 'too low' };
    if (number > round.secret) return { round: round.id, verdict: 'too high' };

    const { value: score } = await tx.get(['scores', name]);
    tx.set(['scores', name], { name, points: (score?.points ?? 0) + 1 });
    tx.set(['round'], newRound(round.id + 1, name));
    tx.enqueue({ round, winner: name }, { topic: 'wins' });
    return { round: round.id, verdict: 'right' };
  });
}

/** The job of the queue `wins`. Its commit also acknowledges the message, so a redelivery sends nothing twice. */
export async function announceWin({ round, winner }, message) {
  const atomic = message.atomic();
  const send = (name, text) => atomic.set(['inbox', name, round.id], text, { expireIn: week });
  send(winner, `You won round ${round.id} with ${round.secret}.`);
  if (round.champion !== null && round.champion !== winner)
    send(round.champion, `${winner} ended your streak in round ${round.id}.`);
  await atomic.commit();
}
