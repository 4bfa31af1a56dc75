/** The calls of the SigningKeys service about issuers (U-6). They are authorized and committed like those about keys. */
import {
  AlreadyExistsError,
  CatalogFullError,
  DatabaseNotFoundError,
  InvalidRequestError,
  PermissionDeniedError,
} from '../../../api/index.ts';
import {
  hasRules,
  issuersMax,
  canonicalRules,
  splitGuard,
  validateIssuer,
  validateKeysUrl,
  withGuard,
  type Issuer,
} from '../../../api/model/index.ts';
import { whereToJson } from '../../../api/tagged-json/index.ts';
import { requireValid } from '../../../api/wire/index.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import { reasonOf } from '../../../base/errors.ts';
import type * as wire from '../../../protos/gen/signing.ts';
import { keysTooLarge, type Grant } from '../../../service/index.ts';
import {
  defaultDatabaseName,
  issuerLimits,
  type CatalogResult,
  type StoredIssuer,
} from '../../../storage/index.ts';
import { encodeKeyPath } from '../../codec/json-codec.ts';
import { formatKeySet, readKeySet } from '../../codec/signing-key-codec.ts';
import type { Action } from '../routes.ts';
import { authorizeKeyCall, requestIdOf, type KeyServiceDeps } from './signing-key-service.ts';

const namedOthersMax = 10;

type Deps = KeyServiceDeps & {
  readonly fetchKeys: (url: string) => Promise<Issuer['keys']>;
  readonly discoverKeysUrl: (issuer: string) => Promise<string>;
  readonly findKeysProblem?: ((issuer: StoredIssuer) => Promise<string | undefined>) | undefined;
};

export class IssuerService {
  readonly #deps: Deps;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  setIssuer(request: wire.SetIssuerRequest): Action<Promise<wire.ISetIssuerResponse>> {
    const { name, keysUrl: givenUrl, read, write } = request;
    const { allowAnonymous, allowPending, trustedClaims } = request;
    const { audiences } = request.rules ?? request;
    const rules = request.rules && canonicalRules(request.rules);
    requireValid(
      rules === undefined || request.audiences.length === 0,
      'With rules, give the audiences only in "rules".',
    );
    const problem = validateIssuer(
      { name, audiences, keysUrl: givenUrl, read, write, rules },
      trustedClaims,
    );
    requireValid(problem === undefined, problem ?? '');
    requireValid(
      givenUrl === '' || request.keys === '',
      'Give either the keys of the issuer, or their URL, not both.',
    );
    const requestId = requestIdOf(request, this.#deps);
    return {
      describe: (database) => ({
        database,
        name,
        audiences,
        keysUrl: givenUrl,
        read: read.map(encodeKeyPath),
        write: write.map(encodeKeyPath),
        ...(rules && { require: whereToJson(rules.require), refuse: whereToJson(rules.refuse) }),
        ...(allowAnonymous && { allowAnonymous }),
        ...(allowPending && { allowPending }),
        ...(trustedClaims.length > 0 && { trustedClaims }),
      }),
      run: async (deadline, grant) => {
        await authorizeKeyCall(grant, deadline, this.#deps);
        const { database, isAdmin = false } = grant;
        const isFetched = request.keys === '';
        if (isFetched && !isAdmin)
          throw new PermissionDeniedError(
            'the nodes will call the URL of the keys, so this needs an admin token; or give the keys themselves',
          );
        const stored = this.#deps.catalog().issuersOf(database);
        const hadRules = stored.some((each) => each.name === name && each.rules !== undefined);
        if (hadRules && rules === undefined) throw keptRules();
        const keysUrl = isFetched ? givenUrl || (await this.#discover(name)) : '';
        const kept = request.keepKeys
          ? stored.find((each) => each.name === name && each.keysUrl === keysUrl)?.keys
          : undefined;
        const keys = isFetched
          ? (kept ?? (await this.#deps.fetchKeys(keysUrl)))
          : readKeySet(request.keys);
        // The token may have been revoked during the fetch.
        grant.recheck();
        // Stored empty rules would make every later request state its rules.
        const stated = hadRules || hasRules(rules) ? rules : undefined;
        const trust = {
          audiences,
          keysUrl,
          keys,
          read: withGuard(read, request),
          write,
          rules: stated,
        };
        const action = {
          kind: 'set',
          trust,
          mayShare: isAdmin,
          secret: this.#deps.secretHex(16),
        } as const;
        const result = await this.#deps.write(
          { kind: 'changeIssuer', database, requestId, name, action },
          deadline,
        );
        if (result.outcome !== 'done')
          throw refusalOf(result, isAdmin ? this.#othersTrusting(name, database) : undefined);
        return { keyIds: keys.map(({ id }) => id) };
      },
    };
  }

  async listIssuers(
    { checkKeys }: wire.IListIssuersRequest,
    deadline: MonotonicMs,
    grant: Grant,
  ): Promise<wire.IListIssuersResponse> {
    await authorizeKeyCall(grant, deadline, this.#deps);
    const { catalog, findKeysProblem } = this.#deps;
    const issuers = catalog()
      .issuersOf(grant.database)
      .map(async (issuer) => {
        const cause = checkKeys === true ? await findKeysProblem?.(issuer) : undefined;
        // The cause may name an address inside the nodes' network, such as a proxy's.
        const shown = grant.isAdmin === true ? cause : cause && 'An admin token shows the cause.';
        return { keysProblem: shown ?? '', ...toWireIssuer(issuer) };
      });
    return { issuers: await Promise.all(issuers) };
  }

  removeIssuer(request: wire.RemoveIssuerRequest): Action<Promise<wire.IRemoveIssuerResponse>> {
    const { name } = request;
    const requestId = requestIdOf(request, this.#deps);
    requireValid(name !== '' && name.length <= 1024, 'Give the issuer as the list shows it.');
    return {
      describe: (database) => ({ database, name }),
      run: async (deadline, grant) => {
        await authorizeKeyCall(grant, deadline, this.#deps);
        const { database } = grant;
        const { outcome } = await this.#deps.write(
          { kind: 'changeIssuer', database, requestId, name, action: { kind: 'remove' } },
          deadline,
        );
        if (outcome === 'exists') throw changedSince();
        return { existed: outcome === 'done' };
      },
    };
  }

  async #discover(name: string): Promise<string> {
    const url = await this.#deps.discoverKeysUrl(name).catch((error: unknown) => {
      throw new InvalidRequestError(
        `${reasonOf(error)} (without OpenID discovery, give the keys or their URL)`,
      );
    });
    const problem = validateKeysUrl(url);
    requireValid(problem === undefined, problem ?? '');
    return url;
  }

  #othersTrusting(name: string, own: number): string {
    const catalog = this.#deps.catalog();
    const others = catalog.issuersNamed(name).filter(({ database }) => database !== own);
    return others
      .slice(0, namedOthersMax)
      .map(({ database }) => catalog.find(database)?.name ?? defaultDatabaseName)
      .join(', ');
  }
}

function toWireIssuer({
  name,
  audiences,
  keysUrl,
  keys,
  read: stored,
  write,
  rules,
  createdAt,
}: StoredIssuer): wire.IIssuer {
  const { read, guard } = splitGuard(stored);
  return {
    name,
    audiences,
    keysUrl,
    keyIds: keys.map(({ id }) => id),
    keys: keysUrl === '' ? formatKeySet(keys) : '',
    read,
    write,
    ...rules,
    ...guard,
    guarded: guard !== undefined,
    createdMs: createdAt,
  };
}

function changedSince(): Error {
  return new AlreadyExistsError(
    'the issuer was changed after this request was first applied; send a new request',
  );
}

function keptRules(): Error {
  return new InvalidRequestError(
    `The issuer has rules about claims, which this request would drop. Give the rules again. To remove them, give --require '{}', or "require":{} in JSON.`,
  );
}

/** Only an admin learns the `others`. */
function refusalOf({ outcome, id }: CatalogResult, others: string | undefined): Error {
  if (outcome === 'notFound') return new DatabaseNotFoundError('the database was dropped');
  if (outcome === 'limit' && id === issuerLimits.keptRules) return keptRules();
  if (outcome === 'limit' && id === issuerLimits.keyBytes) return keysTooLarge();
  if (outcome === 'limit')
    return new CatalogFullError(
      `a database can trust at most ${issuersMax} issuers; remove one first`,
    );
  if (id === '') return changedSince();
  return new AlreadyExistsError(
    others === undefined
      ? 'another database trusts this issuer, so this needs an admin token'
      : `another database trusts this issuer (${others}). A token must lead to one database, so an admin must set the issuer in each, with different audiences`,
  );
}
