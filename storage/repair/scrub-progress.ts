/** The file `scrub`, with which a pass continues after a restart. It is a hint: without it, a new pass begins. */
import { isCount } from '../../base/brand.ts';
import { decodeSealedText, encodeSealedText } from '../sealed-text.ts';

const TITLE = 'kvorum scrub 1';
const NUMBERS = [
  'completed',
  'started',
  'requested',
  'bytes',
  'damaged',
  'table',
  'segment',
] as const;

export type ScrubProgress = {
  /** When the last pass that left no damage ended, in Unix ms; 0 if none has. */
  completed: number;
  /** When the current pass began or is to begin. */
  started: number;
  /** 1 if it runs without pauses. */
  requested: number;
  /** What it has checked up to the position below, and the records that it could not repair. */
  bytes: number;
  damaged: number;
  /** The numbers of the last table and segment that it checked, and the key of the last record. */
  table: number;
  segment: number;
  after: string;
};

export function newPass(times: Pick<ScrubProgress, 'completed' | 'started'>): ScrubProgress {
  return { ...times, requested: 0, bytes: 0, damaged: 0, table: 0, segment: 0, after: '' };
}

export function encodeScrubProgress(progress: ScrubProgress): Uint8Array {
  return encodeSealedText(TITLE, [
    ...NUMBERS.map((name) => [name, String(Math.floor(progress[name]))] as const),
    ['after', Buffer.from(progress.after, 'latin1').toString('hex')],
  ]);
}

export function decodeScrubProgress(bytes: Uint8Array): ScrubProgress | undefined {
  const text = decodeSealedText(bytes, TITLE, [...NUMBERS, 'after']);
  if (text.kind !== 'valid') return undefined;
  const progress = newPass({ completed: 0, started: 0 });
  for (const [at, name] of NUMBERS.entries()) progress[name] = Number(text.values[at]);
  progress.after = Buffer.from(text.values.at(-1) ?? '', 'hex').toString('latin1');
  return NUMBERS.every((name) => isCount(progress[name])) ? progress : undefined;
}
