/** Size and corruption of a Raft message that is sent as a datagram. */
import type { Envelope } from '../../../raft/index.ts';
import type { Network } from '../world/network.ts';

/** Approximate overhead on the wire. */
const messageBytes = 40;
const entryBytes = 40;

export function sizeOf({ message }: Envelope): number {
  const entries = 'entries' in message ? message.entries : [];
  return entries.reduce((sum, { command }) => sum + entryBytes + command.length, messageBytes);
}

/**
 * May flip a bit in commands, which the entry's checksum must detect. Other fields stay intact, because only TCP and
 * TLS protect them.
 */
export function maybeCorrupt(envelope: Envelope, network: Network): Envelope {
  const { message } = envelope;
  if (network.rates.corruptShare === 0 || !('entries' in message)) return envelope;
  const entries = message.entries.map((entry) => ({
    ...entry,
    command: network.maybeCorruptCommand(entry.command),
  }));
  return { ...envelope, message: { ...message, entries } };
}
