/** The option `--expiries` of a restore. */
import type { RestoredState } from '../../../storage/backup/restore/index.ts';
import { shiftDeadlines } from '../../../storage/index.ts';
import { parseDuration } from '../../input/duration.ts';
import { valueOf } from '../../input/parsed.ts';
import { UsageError } from '../../common/errors.ts';
import type { BackupContext } from '../context.ts';
import { reopenState } from './state.ts';

/** A delay in ms, where `Infinity` clears the deadlines; or `shift`, for the time since the restored point. */
type ExpiryChange = number | 'shift';

export function readExpiryChange(text = 'keep'): ExpiryChange {
  if (text === 'shift') return text;
  if (text === 'keep') return 0;
  if (text === 'clear') return Infinity;
  if (/\d/.test(text)) return valueOf('--expiries', parseDuration(text));
  throw new UsageError(`--expiries: "${text}" is not keep, clear, shift or a duration such as 7d`);
}

/** Takes ownership of `state`, which is stored in `path`, and returns the changed one. */
export async function changeExpiries(
  state: RestoredState,
  { path, change }: { readonly path: string; readonly change: ExpiryChange },
  { clock, signal }: Pick<BackupContext, 'clock' | 'signal'>,
): Promise<RestoredState> {
  const byMs = Math.ceil(change === 'shift' ? clock.wall() - state.time : change);
  if (byMs <= 0) return state;
  const { now } = state.machine;
  await state.machine.close();
  const machine = await reopenState(
    path,
    clock,
    async (engine) => await shiftDeadlines(engine, { now, byMs, signal }),
  );
  return { ...state, machine };
}
