import { expect, test } from 'vitest';
import { PeerProtocolError } from '../../../api/index.ts';
import { asClusterId, asNodeId } from '../../../base/brand.ts';
import { fetchRecord, serveRecord } from '../../../rpc/peer/record-fetch.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const clusterId = asClusterId('1'.repeat(32));
const key = String.fromCharCode(...Array.from({ length: 256 }, (_, byte) => byte));
const request = { address: 'n2:1', clusterId, nodeId: asNodeId('2'.repeat(16)), key };
const readRecord = (_: unknown, stored: string) => ({ stored, index: 7, isHealthy: true });

const ask = async (serve: (bytes: Uint8Array) => Uint8Array) =>
  await fetchRecord(request, {
    clock: new ManualClock(),
    callPeer: async ({ bytes }) => await Promise.resolve(serve(bytes)),
  });

test('every byte of a key and a record arrives', async () => {
  expect(await ask((bytes) => serveRecord(bytes, { clusterId, readRecord }))).toEqual(
    readRecord('', key),
  );
});

test('a node of another cluster, or a malformed response, counts as no response', async () => {
  const other = { clusterId: asClusterId('3'.repeat(32)), readRecord };
  expect(await ask((bytes) => serveRecord(bytes, other))).toBeUndefined();
  expect(await ask(() => Uint8Array.of(255))).toBeUndefined();
  expect(() => serveRecord(Uint8Array.of(255), other)).toThrow(PeerProtocolError);
});
