/** Follows findings from check to check, and decides what is news. Pure. */
import type { Finding } from '../../tools/doctor/index.ts';
import { dayMs } from '../input/duration.ts';

/** A restart is over sooner. */
const holdMs = 2 * 60_000;
/** For `routineCodes`. It exceeds the 15 minutes in which doctor counts elections. */
const routineHoldMs = 20 * 60_000;
/** A finding that is gone for one check has not ended. */
const clearMs = 60_000;
/** One interval of the timer. A host that leaves a message to another waits this much longer, in case that host dies first. */
const standbyMs = 60_000;
/** What one check adds at most, so that neither a jump of the clock nor the pause of a reboot counts as time observed. */
const stepMsMax = 75_000;
export const trackedMax = 200;
const problemLengthMax = 500;

/** An upgrade, a restore or the addition of hosts causes these for longer than a restart takes. */
const routineCodes: ReadonlySet<string> = new Set([
  'FREQUENT_ELECTIONS',
  'MIXED_VERSIONS',
  'NO_RECENT_BACKUP',
  'RESTORE_CHECK_OVERDUE',
  'SLOW_DISK',
  'TOO_FEW_VOTERS',
  'UPGRADE_UNFINISHED',
]);

/** Stages of one trouble. A change between them must not read as an all-clear. */
const sameTrouble: Readonly<Record<string, string>> = {
  CHECK_FAILED: 'NO_RESPONSE',
  DEAD_LETTERS_DROPPED: 'DEAD_LETTERS_FULL',
  DISK_FULL: 'DISK_FILLING',
  LEADER_UNREACHABLE: 'NODE_DOWN',
  NODE_CUT_OFF: 'NODE_DOWN',
  NODE_UNREACHABLE: 'NODE_DOWN',
  NODE_WAITING: 'NODE_DOWN',
  NO_QUORUM: 'NO_LEADER',
  RESTORE_CHECK_OVERDUE: 'RESTORE_CHECK_FAILED',
};

/** The blind spot of a check that saw nothing. */
export const everything = 'everything';

export type Check = {
  readonly nowMs: number;
  readonly findings: readonly Finding[];
  /** Names for what the check could not examine, such as a silent node. */
  readonly blindSpots: readonly string[];
  /** The ids of the nodes whose hosts can send, the first choice first. Empty if this host is on its own. */
  readonly senders: readonly string[];
  readonly ownId: string | undefined;
};

export type Tracked = {
  readonly key: string;
  /** As last seen, like `blindSpots`. */
  readonly problem: string;
  readonly blindSpots: readonly string[];
  readonly seenMs: number;
  /** Present while the checks do not find it. */
  readonly goneMs?: number | undefined;
  /** It has lasted long enough, so its end is news even if no post succeeded meanwhile. */
  readonly isDue: boolean;
  readonly toldAtMs?: number | undefined;
  readonly isToldCritical?: boolean | undefined;
  /** The id of the node whose host was to tell it, unless that is this host. */
  readonly toldBy?: string | undefined;
};

export type Memory = { readonly checkedAtMs: number; readonly tracked: readonly Tracked[] };

export type News =
  | { readonly kind: 'begins' | 'lasts'; readonly finding: Finding }
  | { readonly kind: 'ends'; readonly problem: string };

type Step = {
  /** What to remember until the news is delivered, and afterwards. */
  readonly before: Tracked | undefined;
  readonly after: Tracked | undefined;
  readonly news?: News;
};

export function track(
  memory: Memory,
  check: Check,
): { readonly news: readonly News[]; readonly before: Memory; readonly after: Memory } {
  const stepMs = Math.min(Math.max(0, check.nowMs - memory.checkedAtMs), stepMsMax);
  const known = new Map(memory.tracked.map((each) => [each.key, each]));
  const found = new Map<string, Finding>();
  // The most urgent come first, so those stay within the limit.
  for (const finding of check.findings.filter(({ severity }) => severity !== 'note'))
    for (const key of keysOf(finding)) if (!found.has(key)) found.set(key, finding);
  const steps = [...new Set([...found.keys(), ...known.keys()])]
    .slice(0, trackedMax)
    .flatMap((key): Step | readonly Step[] => {
      const [finding, old] = [found.get(key), known.get(key)];
      if (finding !== undefined) return whileFound(key, finding, old, { ...check, stepMs });
      return old === undefined ? [] : whileGone(old, { ...check, stepMs });
    });
  const remember = (when: 'before' | 'after'): Memory => ({
    checkedAtMs: check.nowMs,
    tracked: steps.flatMap((step) => step[when] ?? []),
  });
  const news = steps.flatMap((step) => step.news ?? []);
  return { news, before: remember('before'), after: remember('after') };
}

/** Leaves out the wording, which has ages and counts. Only its command names the queue or job of a database's finding. */
function keysOf({ code, nodes, command }: Finding): readonly string[] {
  const trouble = sameTrouble[code] ?? code;
  if (nodes.length > 0 && trouble !== 'NO_LEADER') return nodes.map((node) => `${trouble} ${node}`);
  return [command?.includes(' --db ') === true ? `${trouble} ${command}` : trouble];
}

type Moment = Check & { readonly stepMs: number };

function whileFound(key: string, finding: Finding, old: Tracked | undefined, now: Moment): Step {
  const wasFound = old !== undefined && old.goneMs === undefined;
  const seenMs = (old?.seenMs ?? 0) + (wasFound ? now.stepMs : 0);
  const isCritical = finding.severity === 'critical';
  const other = otherSender(key, old, now);
  const neededMs =
    (routineCodes.has(finding.code) ? routineHoldMs : holdMs) + (other ? standbyMs : 0);
  const before: Tracked = {
    ...old,
    key,
    problem: finding.problem.slice(0, problemLengthMax),
    blindSpots: now.blindSpots,
    seenMs,
    goneMs: undefined,
    isDue: old?.isDue === true || seenMs >= neededMs,
  };
  const { toldAtMs, isToldCritical = false } = before;
  const begins = toldAtMs === undefined || (isCritical && !isToldCritical);
  // A clock that was set back must not silence the reminders.
  if (!before.isDue || (!begins && Math.abs(now.nowMs - toldAtMs) < dayMs))
    return { before, after: before };
  const after = { ...before, toldAtMs: now.nowMs, isToldCritical: isCritical, toldBy: other };
  if (other !== undefined) return { before: after, after };
  return { before, after, news: { kind: begins ? 'begins' : 'lasts', finding } };
}

function whileGone(old: Tracked, now: Moment): Step {
  // Only a check that sees as much as the one that last found it can tell that it has ended.
  const isExamined =
    old.blindSpots.includes(everything) ||
    now.blindSpots.every((spot) => old.blindSpots.includes(spot));
  if (old.isDue && !isExamined) {
    const kept = { ...old, goneMs: undefined };
    return { before: kept, after: kept };
  }
  const before = { ...old, goneMs: old.goneMs === undefined ? 0 : old.goneMs + now.stepMs };
  const other = otherSender(old.key, old, now);
  if (before.goneMs < clearMs + (other && old.isDue ? standbyMs : 0))
    return { before, after: before };
  if (!old.isDue || other !== undefined) return { before: undefined, after: undefined };
  return { before, after: undefined, news: { kind: 'ends', problem: old.problem } };
}

/** Returns the node whose host tells about a finding, unless that is this host. The host that began also tells the end. */
function otherSender(
  key: string,
  old: Tracked | undefined,
  { senders, ownId }: Check,
): string | undefined {
  // No other host knows of this host's restore check.
  if (key.startsWith('RESTORE_CHECK_')) return undefined;
  if (old?.toldAtMs !== undefined && old.toldBy === undefined) return undefined;
  const sender = senders.find((id) => id === old?.toldBy) ?? senders[0];
  return sender === ownId ? undefined : sender;
}
