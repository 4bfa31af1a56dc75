/**
 * Creates the tokens of a node's token files, at its start and whenever a file changes. A change revokes nothing:
 * programs and other nodes' files may still hold the old token, and a revocation is permanent.
 */
import { loadCredential, watchCredential } from '../config/credential-files.ts';
import type { UnusableCredentials } from '../config/credential-files.ts';
import type { NodeConfig } from '../config/config.ts';
import { tokenFiles } from '../config/token-files.ts';
import type { FileInput } from '../input/text.ts';
import { TokenKeeper } from './token-keeper.ts';
import type { FileToken, TokenKeeperDeps } from './token-keeper.ts';

type Kind = FileToken['tokenKind'];
type Config = Pick<NodeConfig, 'tokenFile' | 'tokenHash' | 'adminTokenFile' | 'adminTokenHash'>;
type Deps = TokenKeeperDeps & {
  readonly input: FileInput;
  readonly unusable: UnusableCredentials;
  /** Returns the id of the valid token with this hash. */
  readonly findId: (hash: string) => string | undefined;
};

const settings = { admin: 'admin-token-file', full: 'token-file' } as const;

export class FileTokens {
  readonly #deps: Deps;
  readonly #adminPath: string | undefined;
  readonly #current = new Map<Kind, { readonly hash: string; readonly keeper: TokenKeeper }>();
  readonly #stopWatches: (() => void)[] = [];
  #isStopped = false;

  /** A token in both files is an admin token, which opens the default database too. */
  constructor({ tokenFile, tokenHash, adminTokenFile, adminTokenHash }: Config, deps: Deps) {
    this.#deps = deps;
    this.#adminPath = adminTokenFile;
    this.#create('admin', adminTokenHash);
    if (tokenHash !== adminTokenHash) this.#create('full', tokenHash);
    if (adminTokenFile !== undefined) this.#watch('admin', adminTokenFile, adminTokenHash);
    if (tokenFile !== undefined) this.#watch('full', tokenFile, tokenHash);
  }

  /** See `TokenKeeper.isCreating`. */
  isCreating(hash: string): boolean {
    return [...this.#current.values()].some(({ keeper }) => keeper.isCreating(hash));
  }

  /** Returns true if one of the files has this token. */
  holds(hash: string): boolean {
    return [...this.#current.values()].some((token) => token.hash === hash);
  }

  stop(): void {
    this.#isStopped = true;
    for (const stop of this.#stopWatches) stop();
    for (const { keeper } of this.#current.values()) keeper.stop();
  }

  #watch(kind: Kind, path: string, hash: string | undefined): void {
    this.#stopWatches.push(
      watchCredential<string | undefined>(tokenFiles(settings[kind], path), hash, {
        ...this.#deps,
        onRenewed: (renewed) => void this.#renew(kind, renewed),
      }),
    );
  }

  async #renew(kind: Kind, hash: string | undefined): Promise<void> {
    // The admin file may have changed too, a poll later.
    if (kind === 'full' && hash === (await this.#readAdminHash())) return;
    if (!this.#isStopped) this.#create(kind, hash);
  }

  async #readAdminHash(): Promise<string | undefined> {
    if (this.#adminPath === undefined) return undefined;
    const files = tokenFiles(settings.admin, this.#adminPath);
    const loaded = await loadCredential(files, this.#deps.input);
    return 'value' in loaded ? loaded.value : undefined;
  }

  #create(tokenKind: Kind, hash: string | undefined): void {
    const previous = this.#current.get(tokenKind);
    if (hash === undefined || hash === previous?.hash) return;
    previous?.keeper.stop();
    const keeper = TokenKeeper.start({ hash, tokenKind }, this.#deps);
    this.#current.set(tokenKind, { hash, keeper });
    const tokenId = previous && this.#deps.findId(previous.hash);
    if (tokenId === undefined) return;
    this.#deps.logger.warn(
      { setting: settings[tokenKind], command: `kvorum token revoke ${tokenId}` },
      'the previous token of the file stays valid until it is revoked',
    );
  }
}
