/** Real relays on a manual clock, joined by streams in memory. Group N has the nodes `Na` and `Nb`. */
import { KvorumError } from '../../../base/errors.ts';
import type { RequestSink, ServerCall } from '../../../net/index.ts';
import { Group } from '../../../protos/gen/groups.ts';
import { RelayMessage } from '../../../protos/gen/relay.ts';
import type { DialPeer } from '../../../rpc/index.ts';
import type { RelayedCall, Repetition } from '../../../rpc/relay/ports.ts';
import { PulledCall } from '../../../rpc/relay/pulled-call.ts';
import { Relay } from '../../../rpc/relay/relay.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const groupOf = (number: number): Group => ({
  ...Group.decode(new Uint8Array()),
  number,
  name: `g${number}`,
  clusterId: `cluster ${number}`,
  members: ['a', 'b'].map((name) => ({
    name,
    peerAddress: `${number}${name}`,
    grpcAddress: '',
    region: '',
  })),
});

const writes = new Map<string, Repetition | undefined>([
  ['write', undefined],
  ['commit', 'inSession'],
  ['once', 'asIs'],
  ['newer', 'asIs'],
]);

function withVersion(bytes: Uint8Array, latestClusterVersion: number | undefined): Uint8Array {
  if (latestClusterVersion === undefined) return bytes;
  return RelayMessage.encode({ ...RelayMessage.decode(bytes), latestClusterVersion }).finish();
}

export class RelayNode {
  readonly relay: Relay;
  /** The group that this node believes to own every database; undefined while they are sealed. */
  owner: number | undefined = 2;
  target: number | undefined;
  leader: string | undefined;
  isDown = false;
  isReady = true;
  /** The highest cluster version that it reports, if not that of this build. */
  latestVersion: number | undefined;
  openSession: () => Promise<number>;
  /** It receives nothing, but its streams stay open. */
  isDeaf = false;
  notify = (): void => undefined;
  handle: (call: ServerCall, request: Buffer) => void;
  readonly calls: RelayedCall[] = [];
  readonly breakers = new Set<() => void>();

  constructor(address: string, world: World) {
    const { clock, dialPeer } = world;
    this.openSession = async () => await Promise.resolve((world.sessionCount += 1));
    const own = Number(address.slice(0, -1));
    const findOther = (number?: number) =>
      number === undefined || number === own ? undefined : groupOf(number);
    const leader = () => this.leader;
    this.handle = (call) => call.tryRespond(Buffer.from(address));
    this.relay = new Relay({
      clock,
      dialPeer,
      clusterId: groupOf(own).clusterId,
      onRefusal: () => undefined,
      isReady: () => this.isReady,
      gateway: {
        write: async () => ({ kind: 'sessionOpened', session: await this.openSession() }),
      },
      routing: {
        isNeeded: true,
        publicClusterId: '',
        findIdentityRefusal: () => undefined,
        get leaderPeerAddress() {
          return leader();
        },
        findOther,
        wasGivenForRestore: () => false,
        findTarget: () => findOther(this.target),
        locate: () => {
          if (this.owner === undefined) return { kind: 'waiting', reason: 'sealed' };
          return this.owner === own
            ? { kind: 'here' }
            : { kind: 'elsewhere', group: groupOf(this.owner) };
        },
        onChange: (listener) => (this.notify = listener),
      },
    });
    const handle = (call: ServerCall, request: Buffer): void => {
      this.calls.push(call);
      this.handle(call, request);
    };
    const open = (call: ServerCall) => ({
      onMessage: (request: Buffer): undefined => {
        handle(call, request);
      },
      onEnd: () => call.end(),
    });
    for (const path of ['read', ...writes.keys(), 'feed', 'watch', 'listen']) {
      this.relay.add({
        path,
        handler: path === 'listen' ? { kind: 'stream', open } : { kind: 'single', handle },
        isWrite: writes.has(path),
        repetitionOf: () => writes.get(path),
        reportsAbsence: (response) => Buffer.from(response).toString() === 'gone',
        isLongLived: path !== 'read' && !writes.has(path),
        feature: path === 'newer' ? { name: 'this', version: 7 } : undefined,
        isResumable: path === 'watch',
      });
    }
  }

  setReady(isReady: boolean): void {
    this.isReady = isReady;
    this.relay.reportHealth();
  }

  kill(): void {
    this.isDown = true;
    for (const end of this.breakers) end();
  }
}

export class World {
  readonly clock = new ManualClock();
  /** Addresses that lead to another node. */
  readonly aliases = new Map<string, string>();
  /** From entries to owners. */
  sentBytes = 0;
  sessionCount = 0;
  readonly #nodes = new Map<string, RelayNode>();

  node(address: string): RelayNode {
    const node = this.#nodes.get(address) ?? new RelayNode(address, this);
    this.#nodes.set(address, node);
    return node;
  }

  set(group: number, fields: Partial<RelayNode>): void {
    for (const name of ['a', 'b']) Object.assign(this.node(`${group}${name}`), fields);
  }

  /** Calls node 1a. `seen` gets each response, and then the code and outcome of a failure. */
  call(
    path: string,
    { database = 1, user = '', request = Buffer.of(), reads = true } = {},
  ): { call: PulledCall; requests: RequestSink; seen: string[] } {
    const call = new PulledCall(
      { authorization: 'Bearer secret', database: 'shop' },
      undefined,
      '192.0.2.7',
    );
    const requests = this.node('1a').relay.route(
      path,
      call,
      () => ({ database, user: user || undefined }),
      path === 'listen' ? undefined : request,
    );
    const seen: string[] = [];
    const read = async (): Promise<void> => {
      for (let next = await call.next(); next; next = await call.next()) {
        seen.push(Buffer.from(next.bytes).toString());
        if (reads) next.onSent?.();
      }
    };
    read().catch(({ code, outcome }: KvorumError) => seen.push(`${code} ${outcome}`));
    return { call, requests, seen };
  }

  /** Returns what a new call sees within `ms`. */
  async ask(path: string, ms = 0): Promise<string[]> {
    const { seen } = this.call(path);
    await this.clock.advance(ms);
    return seen;
  }

  readonly dialPeer: DialPeer = (address) => (handlers) => {
    const node = this.node(this.aliases.get(address) ?? address);
    const later = (work: () => void): void =>
      this.clock.soon(() => node.breakers.has(end) && work());
    const close = (): void => {
      if (node.breakers.delete(end)) session.close();
    };
    const end = (): void => {
      close();
      handlers.onEnd({ kind: 'lost', reason: 'connection lost' });
    };
    const session = node.relay.accept({
      write: (bytes) => later(() => handlers.onMessage(withVersion(bytes, node.latestVersion))),
      end,
    });
    const receive = (bytes: Uint8Array): void => {
      try {
        if (node.isDown) end();
        else if (!node.isDeaf) session.receive(bytes);
      } catch (error) {
        if (!(error instanceof KvorumError)) throw error;
        end();
      }
    };
    node.breakers.add(end);
    const write = (bytes: Uint8Array): void => {
      this.sentBytes += bytes.length;
      later(() => receive(bytes));
    };
    return { write, close };
  };
}
