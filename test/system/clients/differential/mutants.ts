/** Mutants: wrappers that give a target a bug, which the differential test must detect. */
import type { Mutation } from './step.ts';
import type { DifferentialTarget } from './target.ts';

type Wrapper = (target: DifferentialTarget) => DifferentialTarget;

export const mutants: Readonly<Record<string, Wrapper>> = {
  /** A get misses an entry that a list returns. */
  'lost read': (target) => ({
    ...target,
    get: async (key) =>
      key[0] === 'counter' && key[1] === 3
        ? { key, value: null, versionstamp: null }
        : await target.get(key),
  }),
  /** getMany swaps its first two results. */
  'swapped results': (target) => ({
    ...target,
    getMany: async (keys) => {
      const [first, second, ...rest] = await target.getMany(keys);
      return first === undefined || second === undefined ? [] : [second, first, ...rest];
    },
  }),
  /** A reverse list exceeds its limit by one. */
  'unlimited list': (target) => ({
    ...target,
    list: (selector, options) => {
      if (options.reverse !== true || options.limit === undefined)
        return target.list(selector, options);
      return target.list(selector, { ...options, limit: options.limit + 1 });
    },
  }),
  /** A range includes its end. */
  'inclusive end': (target) => ({
    ...target,
    list: (selector, options) =>
      target.list(
        'end' in selector ? { ...selector, end: [...selector.end, false] } : selector,
        options,
      ),
  }),
  /** A commit with several checks skips them. */
  'forgotten checks': (target) => ({
    ...target,
    commit: async (checks, mutations) =>
      await target.commit(checks.length > 1 ? [] : checks, mutations),
  }),
  /** Bigint sum operands lose their lowest bit. */
  'rounded sum': (target) => ({
    ...target,
    commit: async (checks, mutations) =>
      await target.commit(
        checks,
        mutations.map((mutation): Mutation => {
          const isBigint = mutation.type === 'sum' && typeof mutation.value === 'bigint';
          return isBigint ? { ...mutation, value: (mutation.value >> 1n) << 1n } : mutation;
        }),
      ),
  }),
  /** -0 is stored as 0. */
  'lost sign of zero': (target) => ({
    ...target,
    commit: async (checks, mutations) =>
      await target.commit(
        checks,
        mutations.map((mutation) =>
          mutation.type === 'set' && mutation.value === 0 ? { ...mutation, value: 0 } : mutation,
        ),
      ),
  }),
  /** A commit returns the previous commit's versionstamp. */
  'stale stamp': (target) => {
    let last: string | undefined;
    return {
      ...target,
      commit: async (checks, mutations) => {
        const result = await target.commit(checks, mutations);
        const reported =
          result.ok && last !== undefined ? { ok: true, versionstamp: last } : result;
        last = result.versionstamp ?? last;
        return reported;
      },
    };
  },
};

/** Wrappers that reproduce the differences in tolerated.ts, which must not be reported. */
export const toleratedDifferences: Readonly<Record<string, Wrapper>> = {
  'remote error': (target) => ({
    ...target,
    commit: async (checks, mutations) => {
      try {
        return await target.commit(checks, mutations);
      } catch (error) {
        const text = error instanceof Error ? error.message : String(error);
        throw new Error(
          `KV Connect failed to call 'http://127.0.0.1/v2/atomic_write' (status=400 Bad Request): ${text}`,
          { cause: error },
        );
      }
    },
  }),
  'no rollback': (target) => ({
    ...target,
    commit: async (checks, mutations) => {
      if (mutations.length < 2) return await target.commit(checks, mutations);
      const before = [];
      for (const { key } of mutations) before.push(await target.get(key));
      try {
        return await target.commit(checks, mutations);
      } catch (error) {
        for (const { key, value, versionstamp } of before) {
          const restored: Mutation =
            versionstamp === null
              ? { type: 'delete', key }
              : { type: 'set', key, value, isVersionstamped: false };
          await target.commit([], [restored]);
        }
        throw error;
      }
    },
  }),
};
