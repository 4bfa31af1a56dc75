import { once } from 'node:events';
import { connect } from 'node:http2';
import { expect, onTestFinished, test } from 'vitest';
import { ConnectionGate } from '../../net/index.ts';
import { openStartingHttp } from '../../rpc/starting-servers.ts';
import { freePorts } from '../support/free-ports.ts';
import { ManualClock } from '../support/manual-clock.ts';

test("Deno's retry cannot connect, but Deno cannot keep the port closed", async () => {
  const clock = new ManualClock();
  const address = `127.0.0.1:${(await freePorts(1)).join()}`;
  const server = await openStartingHttp(
    { address, tls: undefined, corsOrigins: undefined },
    {
      clock,
      gate: new ConnectionGate(100, clock),
      starting: () => ({ name: 'n1', waitsFor: 'n2' }),
    },
  );
  onTestFinished(async () => await server.stop(0));
  const post = async () => {
    const session = connect(`http://${address}`).on('error', () => undefined);
    const stream = session.request({ ':method': 'POST', 'user-agent': 'Deno/2.0.0' }).end();
    await once(stream, 'response').finally(() => session.destroy());
  };
  for (let pause = 0; pause < 5; pause++) {
    await expect(post()).rejects.toThrow('REFUSED_STREAM');
    await expect(post()).rejects.toThrow('ECONNREFUSED');
    await clock.advance(250);
  }
  await expect(post()).rejects.toThrow('REFUSED_STREAM');
  expect((await fetch(`http://${address}/livez`)).status).toBe(200);

  // The end of a pause must not take the address from the node that has started meanwhile.
  await clock.advance(2500);
  await expect(post()).rejects.toThrow('REFUSED_STREAM');
  await server.releasePort(0);
  await clock.advance(250);
  await expect(post()).rejects.toThrow('ECONNREFUSED');
});
