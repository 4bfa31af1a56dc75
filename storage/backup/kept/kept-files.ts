/** The files that describe a kept backup. docs/internals/backup-format.md has their fields. */
import { decodeSealedText, encodeSealedText, replaceFile, type Disk } from '../../index.ts';
import type { AgeFile } from '../format/age-payload.ts';
import { decodeHeader, encodeHeader, Fields, type FullHeader } from '../format/header.ts';
import { decodePosition } from '../format/read-archive.ts';
import type { SectionStart } from '../format/sections.ts';

export type KeptPlan = {
  readonly header: FullHeader;
  readonly isContinuous: boolean;
  /** An estimate of the size before compression. */
  readonly totalBytes: number;
  readonly age: AgeFile | undefined;
};

export type KeptProgress = {
  /** The latest starts of sections, ascending. No byte after the last has left the node. */
  readonly starts: readonly SectionStart[];
  /** The wall time at which the last was added. */
  readonly advancedAt: number;
};

export type KeptFolder = { readonly disk: Disk; readonly directory: string };

export const planName = 'PLAN';
const progressName = 'SECTIONS';
const planTitle = 'kvorum kept-backup 1';
const progressTitle = 'kvorum backup-sections 1';

export async function storePlan({ disk, directory }: KeptFolder, plan: KeptPlan): Promise<void> {
  const bytes = encodeSealedText(planTitle, [
    ['header', new TextDecoder().decode(encodeHeader(plan.header))],
    ['continuous', String(plan.isContinuous)],
    ['totalBytes', String(plan.totalBytes)],
    ['ageHead', plan.age?.head.toString('base64') ?? ''],
    ['ageKey', plan.age?.key.toString('base64') ?? ''],
  ]);
  await replaceFile(disk, { directory, name: planName }, bytes);
}

export async function storeProgress(
  { disk, directory }: KeptFolder,
  { starts, advancedAt }: KeptProgress,
): Promise<void> {
  const bytes = encodeSealedText(progressTitle, [
    ['advancedAt', String(advancedAt)],
    ['starts', starts.map((start) => JSON.stringify(start)).join('\t')],
  ]);
  await replaceFile(disk, { directory, name: progressName }, bytes);
}

/** Returns undefined if a file is missing or damaged. */
export async function readKeptFiles({
  disk,
  directory,
}: KeptFolder): Promise<{ readonly plan: KeptPlan; readonly progress: KeptProgress } | undefined> {
  const read = async (
    name: string,
    title: string,
    fields: string[],
  ): Promise<readonly string[]> => {
    const bytes = await disk.read(`${directory}/${name}`);
    const text = bytes && decodeSealedText(bytes, title, fields);
    return text?.kind === 'valid' ? text.values : [];
  };
  const planFields = ['header', 'continuous', 'totalBytes', 'ageHead', 'ageKey'];
  const [json, continuous, total, head = '', key = ''] = await read(
    planName,
    planTitle,
    planFields,
  );
  const [advancedAt, starts] = await read(progressName, progressTitle, ['advancedAt', 'starts']);
  if (json === undefined || starts === undefined) return undefined;
  const header = decodeHeader(Buffer.from(json), directory);
  if (header.kind !== 'full') return undefined;
  const age =
    key === '' ? undefined : { head: Buffer.from(head, 'base64'), key: Buffer.from(key, 'base64') };
  const decodeStart = (text: string): SectionStart => {
    const fields = new Fields(Buffer.from(text), directory);
    return {
      ...decodePosition(fields),
      expiring: fields.count('expiring'),
      results: fields.count('results'),
    };
  };
  return {
    plan: { header, isContinuous: continuous === 'true', totalBytes: Number(total), age },
    progress: { advancedAt: Number(advancedAt), starts: starts.split('\t').map(decodeStart) },
  };
}
