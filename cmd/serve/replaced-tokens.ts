/**
 * Revokes a token that has left one of this node's token files, once that file has another valid token and no member's
 * file holds the old one. A revocation is permanent, so a member that does not respond postpones it.
 *
 * Tokens that left a file in any other way are only reported: nothing shows that the operator meant to end them.
 */
import type { NodeWarning } from '../../api/index.ts';
import { asMonotonicMs, type MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import { repeat, type Loop } from '../../base/loop.ts';
import { idOfSharedToken } from '../../storage/index.ts';
import type { CatalogReads, FileTokenHashes } from '../../storage/index.ts';
import type { FileTokens } from './file-tokens.ts';
import type { TokenSurvey } from './token-survey.ts';

const checkIntervalMs = 1000;
/** Each survey opens a connection to every member, so the pause grows while the tokens in question stay the same. */
const surveyPauseMsMin = 5000;
const surveyPauseMsMax = 300_000;
const revokeMsMax = 10_000;
/** For each file. An older token is reported instead of revoked. */
const rememberedMax = 64;
/** The tokens that a warning names. */
const namedMax = 10;

const kinds = ['admin', 'full'] as const;

export type ReplacedTokensDeps = {
  readonly files: Pick<FileTokens, 'hashesOf' | 'holds' | 'isCreated' | 'onChange'>;
  /** What the previous run stored. */
  readonly stored: FileTokenHashes;
  readonly store: (hashes: FileTokenHashes) => Promise<void>;
  readonly catalog: () => Pick<CatalogReads, 'findToken' | 'fileTokens'>;
  /** True on the one node that reports the tokens of all nodes' files. */
  readonly isInCharge: () => boolean;
  readonly survey: () => Promise<TokenSurvey>;
  /** Rejects with a `KvorumError`. */
  readonly revoke: (id: string, deadline: MonotonicMs) => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onFatal: (error: unknown) => void;
};

export class ReplacedTokens {
  readonly #deps: ReplacedTokensDeps;
  readonly #loop: Loop;
  /** The tokens of each file, and those that it had and that may still be valid. Oldest first. */
  readonly #known: { -readonly [Kind in keyof FileTokenHashes]: readonly string[] };
  #storedText: string;
  #storing: Promise<void> | undefined;
  #hasStoreFailed = false;
  /** Why a token is still valid, by hash. */
  #leftOver: ReadonlyMap<string, string> = new Map();
  #survey = { subject: '', sinceMs: 0, dueAtMs: 0 };
  #isStopped = false;

  constructor(deps: ReplacedTokensDeps) {
    this.#deps = deps;
    this.#known = { ...deps.stored };
    this.#storedText = JSON.stringify(this.#known);
    this.#remember();
    this.#loop = repeat(deps, async () => await this.#step());
    deps.files.onChange = () => {
      this.#remember();
      this.#loop.wake();
    };
  }

  /** For the surveys. A file whose content is unknown counts as holding all that it has held. */
  get heldIds(): readonly string[] {
    const hashes = kinds.flatMap((kind) => this.#deps.files.hashesOf(kind) ?? this.#known[kind]);
    return [...new Set(hashes)].map(idOfSharedToken);
  }

  get warning(): NodeWarning | undefined {
    const named = [...this.#leftOver].flatMap(([hash, reason]) => {
      const token = this.#deps.catalog().findToken(hash);
      return token === undefined ? [] : [`${token.id} (${reason})`];
    });
    if (named.length === 0) return undefined;
    const more = named.length > namedMax ? ` and ${named.length - namedMax} more` : '';
    return {
      code: 'TOKEN_LEFT_OVER',
      message: `tokens that have left a token file are still valid: ${named.slice(0, namedMax).join(', ')}${more}. Revoke each of them once no program uses it`,
    };
  }

  /** Resolves when nothing more is written to the data directory. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    void this.#loop.stop();
    await this.#storing;
  }

  #remember(): void {
    for (const kind of kinds) {
      const current = this.#deps.files.hashesOf(kind);
      if (current === undefined) continue;
      // A setting that was removed replaces nothing, and neither does a later one.
      const before = current.length === 0 ? [] : this.#known[kind];
      const replaced = before.filter((hash) => !current.includes(hash));
      this.#known[kind] = [...replaced, ...current].slice(-rememberedMax);
    }
  }

  async #step(): Promise<number> {
    const { files, catalog, isInCharge, clock } = this.#deps;
    const replaced = kinds.flatMap((kind) => this.#findReplaced(kind));
    this.#storing = this.#store();
    await this.#storing;
    const ofOtherFiles = (isInCharge() ? [...catalog().fileTokens] : [])
      .map(({ hash }) => hash)
      .filter((hash) => !files.holds(hash));
    const subject = JSON.stringify([replaced, ofOtherFiles]);
    if (subject !== this.#survey.subject)
      this.#survey = { subject, sinceMs: clock.monotonic(), dueAtMs: 0 };
    if (replaced.length + ofOtherFiles.length === 0) this.#leftOver = new Map();
    else if (clock.monotonic() >= this.#survey.dueAtMs) {
      await this.#settle(replaced, ofOtherFiles);
      const nowMs = clock.monotonic();
      const pauseMs = Math.max(surveyPauseMsMin, (nowMs - this.#survey.sinceMs) / 10);
      this.#survey.dueAtMs = nowMs + Math.min(pauseMs, surveyPauseMsMax);
    }
    return checkIntervalMs;
  }

  /** Returns the valid tokens that a valid token has replaced in the file, and forgets those that have ended. */
  #findReplaced(kind: keyof FileTokenHashes): readonly string[] {
    const { files, catalog } = this.#deps;
    const current = files.hashesOf(kind) ?? [];
    const isValid = (hash: string): boolean => catalog().findToken(hash) !== undefined;
    // A file with a revoked token must not end the last token that works. A creation also shows that this node has caught up.
    if (!current.some((hash) => files.isCreated(hash) && isValid(hash))) return [];
    this.#known[kind] = this.#known[kind].filter((hash) => current.includes(hash) || isValid(hash));
    return this.#known[kind].filter((hash) => !current.includes(hash));
  }

  /** On a full disk the node goes on with what it knows, and the next step tries again. */
  async #store(): Promise<void> {
    const text = JSON.stringify(this.#known);
    if (text === this.#storedText) return;
    try {
      await this.#deps.store({ ...this.#known });
      this.#storedText = text;
      this.#hasStoreFailed = false;
    } catch (error) {
      if (!this.#hasStoreFailed)
        this.#deps.logger.warn({ err: error }, 'cannot record the tokens of the token files');
      this.#hasStoreFailed = true;
    }
  }

  async #settle(replaced: readonly string[], ofOtherFiles: readonly string[]): Promise<void> {
    const { holders, silent } = await this.#deps.survey();
    const leftOver = new Map<string, string>();
    for (const hash of new Set([...replaced, ...ofOtherFiles])) {
      const names = holders.get(idOfSharedToken(hash));
      if (!replaced.includes(hash)) {
        if (names === undefined && silent.length === 0) leftOver.set(hash, "in no member's file");
      } else if (names !== undefined)
        leftOver.set(hash, `still in a file of ${names.toSorted().join(', ')}`);
      else if (silent.length > 0) leftOver.set(hash, `no response from ${silent.join(', ')}`);
      else if (!(await this.#revoke(hash))) leftOver.set(hash, 'its revocation has failed');
    }
    this.#leftOver = leftOver;
  }

  /** Returns false if the revocation must be tried again. */
  async #revoke(hash: string): Promise<boolean> {
    const { files, catalog, revoke, clock, logger } = this.#deps;
    const tokenId = catalog().findToken(hash)?.id;
    // The token may have come back into a file during the survey.
    if (tokenId === undefined || files.holds(hash) || this.#isStopped) return true;
    try {
      await revoke(tokenId, asMonotonicMs(clock.monotonic() + revokeMsMax));
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      return false;
    }
    logger.info({ tokenId }, 'revoked a token that was replaced in its token file');
    return true;
  }
}
