/** The program of a client thread: opens, renews and stops its servers when the main thread says so. */
import { createServer } from 'node:net';
import type { Clock } from '../../../base/clock.ts';
import { reasonOf } from '../../../base/errors.ts';
import { ConnectionGate, Listener, SharedLedger } from '../../../net/index.ts';
import type { GrpcPort } from '../../grpc/server.ts';
import { Link, type Channel } from '../link.ts';
import type {
  LinkToMain,
  PortName,
  PortSetup,
  ThreadMethods,
  ThreadSetup,
  ToThread,
} from '../protocol.ts';
import { openGrpcPort } from './grpc-port.ts';
import { openHttpPort } from './http-port.ts';
import { PassedCalls } from './passed-calls.ts';

type OpenPort = Pick<GrpcPort, 'port' | 'stop' | 'renewTls'>;

export function serveClients(channel: Channel, setup: ThreadSetup, clock: Clock): void {
  const ledgerOf = (name: keyof ThreadSetup['ledgers']): SharedLedger =>
    new SharedLedger(setup.ledgers[name], setup.thread);
  const gate = new ConnectionGate(setup.connectionsMax, clock, ledgerOf('gate'));
  const ports = new Map<PortName, Promise<OpenPort>>();
  const open = async (port: PortSetup, isFirst: boolean): Promise<OpenPort> => {
    if (isFirst) await requireFree(port.address, clock);
    const deps = { link, calls, clock, gate, ledger: ledgerOf(port.port) };
    return port.port === 'grpc'
      ? await openGrpcPort(port, deps)
      : await openHttpPort(port, deps, ledgerOf('json'));
  };
  const methods: ThreadMethods = {
    open: async (port, isFirst) => {
      const opening = open(port, isFirst);
      ports.set(port.port, opening);
      return await opening.then(
        (server) => server.port,
        // An error would lose its code and address on the way.
        (error: unknown) => Object.assign({ message: reasonOf(error) }, error),
      );
    },
    stop: async (port, graceMs) => await (await ports.get(port))?.stop(graceMs),
    renewTls: async (port, identity) => (await ports.get(port))?.renewTls(identity),
  };
  const onEvent = (event: ToThread, bytes: Buffer): void => calls.onEvent(event, bytes);
  const link: LinkToMain = new Link(channel, { clock, methods, onEvent });
  const calls = new PassedCalls(link, clock);
}

/** The kernel would let the threads share the port with those of another node. */
async function requireFree(address: string, clock: Clock): Promise<void> {
  const exclusive = createServer((socket) => socket.destroy());
  await (await Listener.open(exclusive, address, { clock, onSweep: () => undefined })).close();
}
