/** Creates the tokens of a node's token files, at its start and whenever a file changes. replaced-tokens.ts revokes them. */
import { loadCredential, watchCredential } from '../config/credential-files.ts';
import type { UnusableCredentials } from '../config/credential-files.ts';
import type { NodeConfig } from '../config/config.ts';
import { tokenFiles } from '../config/token-files.ts';
import type { FileInput } from '../input/text.ts';
import { TokenKeeper } from './token-keeper.ts';
import type { FileToken, TokenKeeperDeps } from './token-keeper.ts';

type Kind = FileToken['tokenKind'];
type Config = Pick<NodeConfig, 'tokenFile' | 'tokenHashes' | 'adminTokenFile' | 'adminTokenHashes'>;
type Deps = TokenKeeperDeps & {
  readonly input: FileInput;
  readonly unusable: UnusableCredentials;
};

const settings = { admin: 'admin-token-file', full: 'token-file' } as const;

export class FileTokens {
  /** Called after a file has got other tokens. */
  onChange: (() => void) | undefined;
  readonly #deps: Deps;
  readonly #adminPath: string | undefined;
  readonly #hashes: Record<Kind, readonly string[] | undefined>;
  /** By hash. */
  readonly #keepers = {
    admin: new Map<string, TokenKeeper>(),
    full: new Map<string, TokenKeeper>(),
  };
  readonly #stopWatches: (() => void)[] = [];
  #isStopped = false;

  constructor({ tokenFile, tokenHashes, adminTokenFile, adminTokenHashes }: Config, deps: Deps) {
    this.#deps = deps;
    this.#adminPath = adminTokenFile;
    // After a repair, a file that has become unusable has no hashes.
    this.#hashes = {
      admin: adminTokenHashes ?? (adminTokenFile === undefined ? [] : undefined),
      full: tokenHashes ?? (tokenFile === undefined ? [] : undefined),
    };
    this.#create('admin', []);
    this.#create('full', adminTokenHashes ?? []);
    if (adminTokenFile !== undefined) this.#watch('admin', adminTokenFile);
    if (tokenFile !== undefined) this.#watch('full', tokenFile);
  }

  /** Returns the last usable content of the file: none without the setting, and undefined if it is unknown. */
  hashesOf(kind: Kind): readonly string[] | undefined {
    return this.#hashes[kind];
  }

  /** Returns true if one of the files has this token. */
  holds(hash: string): boolean {
    return Object.values(this.#hashes).some((hashes) => hashes?.includes(hash) === true);
  }

  /** See `TokenKeeper.isCreating`. */
  isCreating(hash: string): boolean {
    return this.#keeperOf(hash)?.isCreating(hash) === true;
  }

  /** See `TokenKeeper.isCreated`. */
  isCreated(hash: string): boolean {
    return this.#keeperOf(hash)?.isCreated === true;
  }

  stop(): void {
    this.#isStopped = true;
    for (const stop of this.#stopWatches) stop();
    for (const keepers of Object.values(this.#keepers))
      for (const keeper of keepers.values()) keeper.stop();
  }

  #keeperOf(hash: string): TokenKeeper | undefined {
    return this.#keepers.admin.get(hash) ?? this.#keepers.full.get(hash);
  }

  #watch(kind: Kind, path: string): void {
    const files = tokenFiles(settings[kind], path);
    this.#stopWatches.push(
      watchCredential<readonly string[] | undefined>(files, this.#hashes[kind], {
        ...this.#deps,
        onRenewed: (renewed) => void this.#renew(kind, renewed),
      }),
    );
  }

  async #renew(kind: Kind, hashes: readonly string[] | undefined): Promise<void> {
    // The admin file may have changed too, a poll later.
    const admins = kind === 'full' ? await this.#readAdminHashes() : [];
    if (this.#isStopped) return;
    this.#hashes[kind] = hashes;
    this.#create(kind, admins);
    this.onChange?.();
  }

  async #readAdminHashes(): Promise<readonly string[]> {
    if (this.#adminPath === undefined) return [];
    const files = tokenFiles(settings.admin, this.#adminPath);
    const loaded = await loadCredential(files, this.#deps.input);
    return 'value' in loaded ? loaded.value : [];
  }

  /** Leaves out `admins`: a token in both files is an admin token, which opens the default database too. */
  #create(tokenKind: Kind, admins: readonly string[]): void {
    const keepers = this.#keepers[tokenKind];
    const wanted = new Set(this.#hashes[tokenKind]).difference(new Set(admins));
    for (const [hash, keeper] of keepers) {
      if (wanted.delete(hash)) continue;
      keeper.stop();
      keepers.delete(hash);
    }
    for (const hash of wanted)
      keepers.set(hash, TokenKeeper.start({ hash, tokenKind }, this.#deps));
  }
}
