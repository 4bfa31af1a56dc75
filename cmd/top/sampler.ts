/** Asks every node for a sample of its traffic. Each response names the other nodes, so the sampler follows changes. */
import { KvorumCallError } from '../../client/core/index.ts';
import type {
  SampleTrafficRequest,
  SampleTrafficResponse,
  ServingNode,
} from '../../protos/gen/admin.ts';
import type { Context } from '../common/context.ts';
import { CommandError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';

/** An endpoint names the other groups, and their nodes name their read replicas. */
const searchRoundsMax = 3;

type MissingNode = {
  readonly name: string;
  readonly address: string;
  readonly problem: string;
};

export type ClusterSample = {
  /** One for each node that responded. */
  readonly responses: readonly SampleTrafficResponse[];
  readonly missing: readonly MissingNode[];
};

type Outcome = SampleTrafficResponse | KvorumCallError;

export class Sampler {
  readonly #context: Pick<Context, 'client' | 'options'>;
  /** Names by advertised address. */
  #nodes = new Map<string, string>();
  /** The endpoints that reach a node whose advertised address does not, as behind a port forward. */
  #detours: readonly string[];

  private constructor(context: Pick<Context, 'client' | 'options'>) {
    this.#context = context;
    this.#detours = context.options.endpoints;
  }

  /** Finds the nodes. Rejects if no endpoint can be sampled. */
  static async open(context: Pick<Context, 'client' | 'options'>): Promise<Sampler> {
    const sampler = new Sampler(context);
    let tooOld: KvorumCallError | undefined;
    try {
      // The first endpoint that responds selects the cluster, as in other commands.
      sampler.#nodes = namesOf(await context.client.admin.servingNodes());
    } catch (error) {
      if (!isTooOld(error)) throw error;
      tooOld = error;
    }
    for (let round = 0; round < searchRoundsMax; round += 1) {
      const known = new Set(sampler.#nodes.keys());
      const { responses } = await sampler.sample({ durationMs: 0, prefix: [] });
      if (tooOld !== undefined && responses.length === 0) {
        const { endpoint, code } = tooOld;
        const message = `${endpoint}: ${explain(tooOld)}, or give a newer node in --endpoint`;
        throw new CommandError(message, { code, exitCode: exitCodes.unavailable });
      }
      if (known.isSupersetOf(sampler.#nodes)) break;
    }
    return sampler;
  }

  /** Rejects only if the token is refused, or the database is gone. */
  async sample(request: SampleTrafficRequest): Promise<ClusterSample> {
    const addresses = [...new Set([...this.#nodes.keys(), ...this.#detours])];
    const outcomes = new Map(
      await Promise.all(
        addresses.map(async (address) => [address, await this.#ask(address, request)] as const),
      ),
    );
    const byId = new Map<string, SampleTrafficResponse>();
    const detours: string[] = [];
    for (const [address, outcome] of outcomes) {
      if (outcome instanceof KvorumCallError) {
        // A detour that has worked may come back.
        if (request.durationMs > 0 && this.#detours.includes(address)) detours.push(address);
      } else if (!byId.has(outcome.nodeId)) {
        byId.set(outcome.nodeId, outcome);
        if (address !== outcome.grpcAddress) detours.push(address);
      }
    }
    const responses = [...byId.values()];
    const refusal = outcomes.values().find(isRefusal);
    if (responses.length === 0 && refusal !== undefined) throw refusal;
    const named = namesOf(responses.flatMap(({ nodes }) => nodes));
    const isSilent = (address: string): boolean =>
      responses.every(({ grpcAddress }) => grpcAddress !== address);
    // Only a silent node may know of some others, so a node is forgotten only while all respond.
    const isComplete = named.size > 0 && !named.keys().some(isSilent);
    this.#nodes = isComplete ? named : new Map([...this.#nodes, ...named]);
    if (responses.length > 0) this.#detours = detours;
    const missing = [...this.#nodes]
      .filter(([address]) => isSilent(address))
      .map(([address, name]) => ({ name, address, problem: explain(outcomes.get(address)) }));
    return { responses, missing };
  }

  async #ask(address: string, request: SampleTrafficRequest): Promise<Outcome> {
    try {
      return await this.#context.client.admin.sampleTraffic(address, request);
    } catch (error) {
      if (error instanceof KvorumCallError) return error;
      throw error;
    }
  }
}

function namesOf(nodes: readonly ServingNode[]): Map<string, string> {
  return new Map(nodes.map(({ grpcAddress, name }) => [grpcAddress, name]));
}

function isTooOld(error: unknown): error is KvorumCallError {
  return error instanceof KvorumCallError && error.code === 'UPGRADE_REQUIRED';
}

function isRefusal(outcome: Outcome): outcome is KvorumCallError {
  const refusals = ['UNAUTHENTICATED', 'PERMISSION_DENIED', 'DATABASE_NOT_FOUND'];
  return outcome instanceof KvorumCallError && refusals.includes(outcome.code);
}

function explain(outcome: Outcome | undefined): string {
  if (outcome === undefined) return 'it was found only after the sample began';
  if (!(outcome instanceof KvorumCallError)) return 'another node responds at its address';
  if (outcome.code === 'UPGRADE_REQUIRED') return 'its release is too old for top; upgrade it';
  return outcome.code === 'DEADLINE_EXCEEDED' ? 'it did not respond in time' : outcome.message;
}
