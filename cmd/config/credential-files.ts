/** Loads secrets and certificates from files at startup, and reloads them when the files change. */
import { isDeepStrictEqual } from 'node:util';
import type { Clock, Timer } from '../../base/clock.ts';
import { reasonOf } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import { readTextFile } from '../input/text.ts';
import type { FileInput } from '../input/text.ts';

/** Each problem starts with the name of its setting, and never quotes the file's content. */
export type Loaded<T> = { readonly value: T } | { readonly problems: readonly string[] };

/** The files that together form one credential. */
export type CredentialFiles<T> = {
  /** Keyed by setting name. */
  readonly paths: Readonly<Record<string, string>>;
  /** `text` returns the content of a setting's file. */
  readonly parse: (text: (setting: string) => string) => Loaded<T>;
};

type Texts = Loaded<ReadonlyMap<string, string>>;

const pollMs = 1000;
/** Polls before unusable files are logged, because an operator replaces them one at a time. */
const gracePolls = 5;
/** Polls between attempts to parse unusable files again, because a certificate may become valid later. */
const retryPolls = 60;

export async function loadCredential<T>(
  files: CredentialFiles<T>,
  input: FileInput,
): Promise<Loaded<T>> {
  return parse(files, await readTexts(files.paths, input));
}

function parse<T>(files: CredentialFiles<T>, texts: Texts): Loaded<T> {
  return 'problems' in texts ? texts : files.parse((setting) => texts.value.get(setting) ?? '');
}

async function readTexts(
  paths: Readonly<Record<string, string>>,
  input: FileInput,
): Promise<Texts> {
  const texts = new Map<string, string>();
  const problems: string[] = [];
  for (const [setting, path] of Object.entries(paths)) {
    try {
      texts.set(setting, await readTextFile(path, input));
    } catch (error) {
      problems.push(`${setting}: ${reasonOf(error)}`);
    }
  }
  return problems.length > 0 ? { problems } : { value: texts };
}

/** The credentials whose files are unusable now, each as the names of its settings. */
export type UnusableCredentials = Set<string>;

export type RenewalDeps<T> = {
  readonly unusable?: UnusableCredentials | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly input: FileInput;
  readonly onRenewed: (value: T) => void;
};

/**
 * Polls the files every second. A change applies once two consecutive polls see it, because a half-written file may be
 * valid too. Unusable files change nothing. `current` is the initial value. Returns a function that stops polling.
 */
export function watchCredential<T>(
  files: CredentialFiles<T>,
  current: T,
  { clock, logger, input, unusable, onRenewed }: RenewalDeps<T>,
): () => void {
  const settings = Object.keys(files.paths).join(', ');
  let inUse = current;
  let lastSeen: Texts | undefined;
  let stablePolls = 0;
  let isUsable = false;
  let isStopped = false;
  let timer: Timer;
  const poll = async (): Promise<void> => {
    const texts = await readTexts(files.paths, input);
    if (isStopped) return;
    pollLater();
    if (!isDeepStrictEqual(texts, lastSeen)) {
      lastSeen = texts;
      stablePolls = 0;
      isUsable = false;
      return;
    }
    stablePolls += 1;
    if (isUsable || (stablePolls > gracePolls && stablePolls % retryPolls !== 0)) return;
    const loaded = parse(files, texts);
    if ('problems' in loaded) {
      if (stablePolls !== gracePolls) return;
      unusable?.add(settings);
      logger.error(loaded, 'credential files are unusable; the previous credentials stay in use');
      return;
    }
    isUsable = true;
    unusable?.delete(settings);
    if (isDeepStrictEqual(loaded.value, inUse)) return;
    inUse = loaded.value;
    onRenewed(inUse);
    logger.info({ settings }, 'credentials were renewed');
  };
  const pollLater = (): void => {
    timer = clock.after(pollMs, () => void poll());
  };
  pollLater();
  return () => {
    isStopped = true;
    timer.cancel();
  };
}
