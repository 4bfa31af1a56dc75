/**
 * Checks sets that nodes batch into shared log entries, under all simulated faults. `simulate` does not cover them: its
 * clients never send two plain sets at once.
 */
import { expect, test } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import { KvorumError } from '../../../base/errors.ts';
import { AtomicRequest } from '../../../protos/gen/kv.ts';
import { decodeMembership } from '../../../raft/index.ts';
import { defaultAccess } from '../../../service/access/access.ts';
import { decodeAtomicResponse, encodeAtomicRequest } from '../../../client/core/codec/kv-codec.ts';
import { Cluster } from '../../../verify/sim/cluster.ts';
import { FaultSchedule } from '../../../verify/sim/faults/schedule.ts';
import { noChoice } from '../../../verify/sim/index.ts';
import type { NodeProbe } from '../../../verify/sim/node/probe.ts';
import { noProbe } from '../../../verify/sim/node/probe.ts';
import { drawPlan } from '../../../verify/sim/plan.ts';
import { pick, streamOf } from '../../../verify/sim/seeded-random.ts';
import { Findings } from '../../../verify/sim/world/findings.ts';
import type { Host } from '../../../verify/sim/world/host.ts';
import { Scheduler } from '../../../verify/sim/world/scheduler.ts';
import { Trace } from '../../../verify/sim/world/trace.ts';
import { decodeCommand } from '../../../storage/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { bytesValue, setOf } from '../../support/storage/kv-fixture.ts';
import { scaled } from '../../support/share.ts';

/** What happened to one set, whose key is its number. */
type SetOutcome = {
  /** Its versionstamp, or the outcome of its error. */
  reported: string | undefined;
  /** False once its node has died. */
  readonly isOwed: () => boolean;
  /** Indexes of the log entries that contain it. */
  readonly indexes: Set<number>;
};

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

class Bursts {
  readonly sets: SetOutcome[] = [];
  readonly #byKey = new Map<string, SetOutcome>();
  readonly #scheduler = new Scheduler();
  readonly #findings = new Findings(() => this.#scheduler.now);
  readonly #seed: number;
  readonly #cluster: Cluster;

  constructor(seed: number) {
    this.#seed = seed;
    const probe: NodeProbe = { ...noProbe, onApplied: (_, entries) => this.#onApplied(entries) };
    const deps = {
      scheduler: this.#scheduler,
      findings: this.#findings,
      trace: new Trace(),
      probe,
    };
    this.#cluster = new Cluster({ seed, ...drawPlan(seed) }, deps);
  }

  /** Returns the violations. */
  async run(): Promise<readonly string[]> {
    const cluster = this.#cluster;
    await cluster.bootstrap();
    for (const host of cluster.hosts) cluster.start(host);
    const faults = new FaultSchedule(this.#seed, noChoice, cluster);
    const random = streamOf(this.#seed, 'bursts');
    faults.start();
    for (let burst = 0; burst < 120; burst += 1) {
      const [host, count] = [pick(random, cluster.hosts), pick(random, [1, 3, 12])];
      host.enter(0, () => this.#send(host, count));
      await this.#runFor(pick(random, [0.5, 3, 200]));
    }
    faults.end();
    cluster.heal();
    await this.#runFor(10_000);
    // A set that the leader has not applied by now was not acknowledged.
    const state = cluster.processOn(cluster.leader?.number ?? 0)?.stateMachine;
    if (state === undefined) return ['there is no leader'];
    const wrong = this.sets.flatMap((outcome, number) => {
      const entry = state.get(0, encodeKey([number]));
      const fault = findFault(outcome, entry && hex(entry.versionstamp));
      return fault === undefined ? [] : [`set ${number} ${fault}`];
    });
    const { first } = this.#findings;
    return first === undefined ? wrong : [JSON.stringify(first), ...wrong];
  }

  async #runFor(ms: number): Promise<void> {
    const { now } = this.#scheduler;
    await this.#scheduler.run(
      now + ms,
      () => undefined,
      () => false,
    );
  }

  #send(host: Host, count: number): void {
    const node = this.#cluster.processOn(host.number);
    if (node === undefined || node.isClosing) return;
    const { bootCount } = host;
    const deadline = asMonotonicMs(host.clock.monotonic() + 1500);
    for (let sent = 0; sent < count; sent += 1) {
      const isOwed = (): boolean => host.isAlive && host.bootCount === bootCount;
      const outcome: SetOutcome = { reported: undefined, isOwed, indexes: new Set() };
      const set = setOf([this.sets.push(outcome) - 1], bytesValue(1));
      this.#byKey.set(hex(set.key), outcome);
      const mutations = [set];
      node.service
        .atomic(
          AtomicRequest.decode(encodeAtomicRequest({ checks: [], mutations })),
          deadline,
          defaultAccess,
        )
        .then(
          (bytes) => {
            const result = decodeAtomicResponse(bytes);
            outcome.reported = result.kind === 'committed' ? hex(result.versionstamp) : result.kind;
          },
          (error: unknown) => {
            outcome.reported = error instanceof KvorumError ? error.outcome : String(error);
          },
        );
    }
  }

  #onApplied(entries: Parameters<NodeProbe['onApplied']>[1]): void {
    for (const { index, kind, command: bytes } of entries) {
      if (kind === 'config') this.#cluster.view.follow(index, decodeMembership(bytes));
      const command = kind === 'normal' ? decodeCommand(bytes) : undefined;
      for (const { key } of command?.kind === 'atomic' ? command.mutations : []) {
        this.#byKey.get(hex(key))?.indexes.add(index);
      }
    }
  }
}

/** `stored` is the final versionstamp of the set's key. */
function findFault(
  { reported, isOwed, indexes }: SetOutcome,
  stored: string | undefined,
): string | undefined {
  if (indexes.size > 1) return 'was executed twice';
  if (reported === undefined) return isOwed() ? 'got no response' : undefined;
  if (reported === 'unknown' || reported === (stored ?? 'not-applied')) return undefined;
  return `was reported as ${reported}, but is stored with ${stored}`;
}

test('each set gets one correct response and is applied at most once', async () => {
  const reported: string[] = [];
  for (let seed = 1; seed <= scaled(25); seed += 1) {
    const bursts = new Bursts(seed);
    expect({ seed, wrong: await bursts.run() }).toEqual({ seed, wrong: [] });
    reported.push(...bursts.sets.map((outcome) => outcome.reported ?? 'nothing'));
  }
  expect(reported.filter((text) => /^\w{16}(?!0000)\w{4}$/.test(text)).length).toBeGreaterThan(
    scaled(1000),
  );
  expect(reported).toEqual(expect.arrayContaining(['unknown', 'not-applied']));
});

test.each<[string | undefined, string | undefined, readonly number[]]>([
  ['00000000000000080001', undefined, []],
  ['00000000000000080001', '00000000000000080002', [9]],
  ['not-applied', '00000000000000080002', [9]],
  ['unknown', '00000000000000090000', [5, 9]],
  [undefined, undefined, []],
])(
  'a set reported as %s and stored with %s by the entries %j is a violation',
  (reported, stored, indexes) => {
    expect(
      findFault({ reported, isOwed: () => true, indexes: new Set(indexes) }, stored),
    ).toBeDefined();
  },
);
