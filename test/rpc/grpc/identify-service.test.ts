/** A full node identifies its cluster, and rejects calls that name another one. */
import { expect, onTestFinished, test } from 'vitest';
import * as wire from '../../../protos/gen/kv.ts';
import { toCallError } from '../../../client/core/call-failures.ts';
import { Connection } from '../../../net/grpc/client-connection.ts';
import { parseEndpoint } from '../../../net/socket/endpoint.ts';
import { SingleNode } from '../../cmd/single-node.ts';
import { Collected } from '../../net/http2/support.ts';

test.each(['own', 'library'] as const)('with the %s gRPC server', async (grpcServer) => {
  await using single = await SingleNode.start({ grpcServer });
  const connection = await Connection.open(
    parseEndpoint(single.endpoint),
    new AbortController().signal,
  );
  onTestFinished(() => connection.close());
  const call = async (method: string) => {
    const collected = new Collected();
    connection.call(`/kvorum.kv.v1.KV/${method}`, new Uint8Array(), collected);
    return { end: await collected.ended, message: collected.messages[0] ?? new Uint8Array() };
  };

  const { clusterId } = wire.IdentifyResponse.decode((await call('Identify')).message);
  expect(clusterId).toBe(single.node.status().clusterId);
  connection.setFields([['kvorum-cluster', clusterId]]);
  expect((await call('Atomic')).end).toMatchObject({ code: 0 });
  connection.setFields([['kvorum-cluster', 'f'.repeat(32)]]);
  expect(toCallError((await call('Atomic')).end, '')).toMatchObject({
    code: 'WRONG_CLUSTER',
    outcome: 'not-applied',
  });
  connection.close();
});
