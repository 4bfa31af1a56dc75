/** The option `--expiries` of a restore. */
import {
  replayOptions,
  replaySizes,
  type RestoredState,
} from '../../storage/backup/restore/index.ts';
import { silentLogger } from '../../base/logger.ts';
import { openEngines } from '../../node/index.ts';
import { KvStateMachine, NodeDisk, shiftDeadlines } from '../../storage/index.ts';
import { parseDuration } from '../input/duration.ts';
import { valueOf } from '../input/parsed.ts';
import { UsageError } from '../common/errors.ts';
import type { BackupContext } from './context.ts';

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
  const directory = await openEngines(path, { disk: new NodeDisk(), clock }, replaySizes);
  try {
    await shiftDeadlines(directory.engine, { now, byMs, signal });
    const machine = await KvStateMachine.open(replayOptions, {
      directory,
      clock,
      logger: silentLogger,
      onFatal: () => undefined,
    });
    return { ...state, machine };
  } catch (error) {
    await directory.close();
    throw error;
  }
}
