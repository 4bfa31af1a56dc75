/** Checks that the source or a rule of `--expire` explains each expiry, and counts the entries of each rule. */
import { hexOf } from '../../../base/byte-arrays.ts';
import { isAtOrUnder } from '../indexes.ts';
import type { Entry } from '../item.ts';
import type { Difference, Findings } from './findings.ts';
import type { ImportTime } from '../import-times.ts';

/** How far the clocks of the cluster and of the machines that run the command may differ. */
export const clockSlackMs = 10_000;

export type ExpiryOptions = {
  /** A rule without `ms` takes its times from a field, and the source's entries have those times already. */
  readonly expiries: readonly { readonly prefix: Uint8Array; readonly ms?: number | undefined }[];
  /** True if the source has written the entry again since the entry was copied. Undefined if nothing shows that. */
  readonly isRenewed?: ((wanted: Entry, target: Entry) => boolean) | undefined;
};

/** The source's entries to which a rule gives an expiry, and the range of their expiries in the database. */
export type RuleCount = { entries: number; firstMs?: number; lastMs?: number };

export class Expiries {
  /** In the order of the rules. */
  readonly counts: readonly RuleCount[];
  /** The rule that decides comes first: the longest prefix, and of equal prefixes the last. */
  readonly #rules: readonly (ExpiryOptions['expiries'][number] & { readonly count: RuleCount })[];
  readonly #isRenewed: ExpiryOptions['isRenewed'];
  readonly #imports: readonly ImportTime[];
  readonly #findings: Findings;

  constructor(
    { expiries, isRenewed }: ExpiryOptions,
    imports: readonly ImportTime[],
    findings: Findings,
  ) {
    const rules = expiries.map(({ prefix, ms }) => ({ prefix, ms, count: { entries: 0 } }));
    this.counts = rules.map(({ count }) => count);
    this.#rules = rules.toReversed().toSorted((a, b) => b.prefix.length - a.prefix.length);
    this.#isRenewed = isRenewed;
    this.#imports = imports;
    this.#findings = findings;
  }

  /** `target` is the database's entry of the same key. */
  compare(wanted: Entry, target: Entry | undefined, nowMs: number): Difference | undefined {
    const [own, found] = [wanted.expireAtMs, target?.expireAtMs];
    const rule = this.#rules.find(({ prefix }) => isAtOrUnder(prefix, wanted.key));
    const lifetimeMs = own === undefined ? rule?.ms : undefined;
    if (rule && (rule.ms === undefined ? own : lifetimeMs) !== undefined) add(rule.count, found);
    if (target === undefined) {
      const beganMs = this.#imports[0]?.[2] ?? Infinity;
      return beganMs + (lifetimeMs ?? Infinity) <= nowMs ? 'expired' : undefined;
    }
    if (lifetimeMs === undefined) {
      if (found === own) return undefined;
      return own === undefined ? 'unexplained' : 'expiry';
    }
    if (found === undefined || !this.#mayBeWrittenAt(target, found - lifetimeMs, nowMs))
      return 'expiry';
    if (this.#isRenewed === undefined)
      this.#findings.notCompared.add(
        'whether the source has renewed entries since their import, which only a pass from this source records',
      );
    return this.#isRenewed?.(wanted, target) === true ? 'renewed' : undefined;
  }

  #mayBeWrittenAt({ versionstamp = new Uint8Array() }: Entry, ms: number, nowMs: number): boolean {
    const stamp = hexOf(versionstamp);
    const begun = this.#imports.filter(([after]) => after < stamp);
    // Several imports may have run at once. An import that was stopped has no record.
    const running = begun.filter(([, until]) => stamp <= until);
    if (begun.length === 0)
      this.#findings.notCompared.add(
        'whether an expiry from --expire is too early, because the time of its import is unknown',
      );
    const starts = (running.length > 0 ? running : begun).map(([, , fromMs]) => fromMs);
    const earliestMs = starts.length > 0 ? Math.min(...starts) : -Infinity;
    const latestMs = running.at(-1)?.[3] ?? nowMs;
    return ms >= earliestMs - clockSlackMs && ms <= latestMs + clockSlackMs;
  }
}

function add(count: RuleCount, expireAtMs: number | undefined): void {
  count.entries += 1;
  if (expireAtMs === undefined) return;
  count.firstMs = Math.min(count.firstMs ?? Infinity, expireAtMs);
  count.lastMs = Math.max(count.lastMs ?? -Infinity, expireAtMs);
}
