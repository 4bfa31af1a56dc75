/** `kvorum/express-session`: a session is one item of JSON, which expires with its cookie. */
// oxlint-disable typescript/no-misused-promises -- `respond` handles the promises that the middleware drops.
import expressSession from 'express-session';
import type { Session, SessionData, Store } from 'express-session';
import { RecentCache } from '../../base/recent-cache.ts';
import { badArgument } from '../internal/keys.ts';
import { readsTime } from '../internal/markers.ts';
import type { Kv } from '../kv.ts';
import type { KvKey } from '../types.ts';
import { checkKnownOptions } from './known-options.ts';
import { Storage, type StorageOptions } from './storage.ts';

/** The options of `SessionStore`. The default `prefix` is `['express-session']`. */
export type SessionStoreOptions = StorageOptions & {
  /** How long an unused session lasts if its cookie has no expiry, in milliseconds. Default: one day. */
  readonly ttlMs?: number | undefined;
};

/** Receives an error, or `null` and the result. */
type Callback<T = void> = (error: unknown, result?: T) => void;
type Version = { readonly key: KvKey; readonly versionstamp: string; readonly expireAt: number };
/** A session without its cookie's date, which every request moves. */
type Content = { readonly text: string; readonly lifeMs: number };
type Renewal = { readonly key: string; readonly bytes: number; readonly at: number };

const dayMs = 86_400_000;
/** About 300 years. */
const lifeMsMax = 1e13;
/** A request renews its session only if that moves the expiry by more than this share of the lifetime. */
const renewalShareMin = 0.02;
const renewalsBytesMax = 8 * 2 ** 20;
const renewalBytes = 128;
/** A cookie's date has whole seconds. */
const cookieResolutionMs = 1000;

/** A store of express-session. Each method takes a callback, or returns a promise without one. */
export class SessionStore extends expressSession.Store {
  readonly #storage: Storage;
  readonly #ttlMs: number;
  /** The entry from which each request's session was read. */
  readonly #versions = new WeakMap<SessionData, Version>();
  /** What each request's session held when it was read, until the request saves a change. */
  readonly #contents = new WeakMap<SessionData, Content>();
  /** When this store last wrote each session's expiry. */
  readonly #renewals = new RecentCache<Renewal>(renewalsBytesMax);

  /** Creates a store to pass to the middleware as `store`. */
  constructor(options: SessionStoreOptions) {
    super();
    this.#storage = new Storage(options, ['express-session'], false);
    const { ttlMs = dayMs } = options;
    if (typeof ttlMs !== 'number' || !(ttlMs > 0))
      throw badArgument('ttlMs must be a positive number', ttlMs);
    checkKnownOptions(options, ['ttlMs']);
    this.#ttlMs = ttlMs;
  }

  /** Reads a session. The result is `null` if the session is absent. */
  get(id: string): Promise<SessionData | null>;
  get(id: string, callback: Callback<SessionData | null>): void;
  get(id: string, callback?: Callback<SessionData | null>): unknown {
    return respond(callback, () => this.#read(id));
  }

  /** Saves a session, which expires with its cookie. A session that its request has not changed is only renewed. */
  set(id: string, session: SessionData): Promise<void>;
  set(id: string, session: SessionData, callback?: Callback): void;
  set(id: string, session: SessionData, callback?: Callback): unknown {
    return respond(callback, async () => {
      const wasRead = 'id' in session && session.id === id && this.#versions.has(session);
      const before = wasRead ? this.#contents.get(session) : undefined;
      // With `resave`, the middleware saves after every request. Writing would undo another request's change.
      if (before && isSame(before, contentOf(session))) return await this.touch(id, session);
      this.#contents.delete(session);
      const [text, lifeMs] = [JSON.stringify(session), this.#lifeOf(session)];
      // A request saves the session that it has read only if that still exists, or it would undo a sign-out.
      await this.#storage[wasRead ? 'replace' : 'set']([id], text, lifeMs);
      this.#noteRenewal(id, await this.#storage.kv());
    });
  }

  /** Changes only the expiry, so it neither restores a destroyed session nor undoes a change. */
  override touch(id: string, session: SessionData): Promise<void>;
  override touch(id: string, session: SessionData, callback?: Callback): void;
  override touch(id: string, session: SessionData, callback?: Callback): unknown {
    return respond(callback, async () => {
      if (await this.#renew(id, session, this.#lifeOf(session))) return;
      // Another request came between, and may have changed the lifetime. If that happens again, it has renewed the session.
      const newer = await this.#read(id);
      if (newer) await this.#renew(id, newer, this.#lifeOf(newer, true));
    });
  }

  /** Deletes a session. */
  destroy(id: string): Promise<void>;
  destroy(id: string, callback?: Callback): void;
  destroy(id: string, callback?: Callback): unknown {
    return respond(callback, async () => void (await this.#storage.delete([id])));
  }

  /** Reads every session into memory, as an object with their ids as keys. */
  override all(): Promise<Record<string, SessionData>>;
  override all(callback: Callback<Record<string, SessionData>>): void;
  override all(callback?: Callback<Record<string, SessionData>>): unknown {
    return respond(callback, async () => {
      const sessions: [string, SessionData][] = [];
      for await (const [[id = ''], text] of this.#storage.entries())
        sessions.push([id, parse(text)]);
      return Object.fromEntries(sessions);
    });
  }

  /** Counts the sessions. */
  override length(): Promise<number>;
  override length(callback: Callback<number>): void;
  override length(callback?: Callback<number>): unknown {
    return respond(callback, async () => {
      const { kv, call } = await this.#storage.begin();
      return await kv.count({ prefix: this.#storage.prefix }, call);
    });
  }

  /** Deletes all sessions in one commit. */
  override clear(): Promise<void>;
  override clear(callback?: Callback): void;
  override clear(callback?: Callback): unknown {
    return respond(callback, () => this.#storage.clear());
  }

  /** The middleware calls this to turn stored data into `request.session`. */
  override createSession(
    request: Parameters<Store['createSession']>[0],
    data: SessionData,
  ): Session & SessionData {
    const session = super.createSession(request, data);
    const version = this.#versions.get(data);
    if (version) {
      this.#versions.set(session, version);
      this.#contents.set(session, contentOf(session));
    }
    return session;
  }

  async #read(id: string): Promise<SessionData | null> {
    const key = this.#storage.keyOf([id]);
    if (key === undefined) return null;
    const { kv, call } = await this.#storage.begin();
    const entry = await kv.get(key, { ...call, withExpiry: true });
    if (entry.versionstamp === null) return null;
    const text = typeof entry.value === 'string' ? entry.value : await this.#storage.get([id]);
    if (text === undefined) return null;
    const session = parse(text);
    // `touch` does not rewrite the stored cookie.
    const expires = new Date(entry.expireAt ?? NaN);
    if (Math.abs(expires.getTime() - expiresOf(session)) > cookieResolutionMs)
      Object.assign(session.cookie, { expires: expires.toISOString() });
    this.#versions.set(session, {
      key: entry.key,
      versionstamp: entry.versionstamp,
      expireAt: expires.getTime(),
    });
    return session;
  }

  /** Returns false if the entry is absent, or has changed since `session` was read. */
  async #renew(id: string, session: SessionData, lifeMs: number): Promise<boolean> {
    const version = this.#versions.get(session);
    if (version === undefined) return await this.#storage.touch([id], lifeMs);
    const { key, versionstamp, expireAt } = version;
    const { kv, call } = await this.#storage.begin();
    const [now, slackMs] = [kv[readsTime](), renewalShareMin * lifeMs];
    // Alone, the expiry would deceive a server whose clock is behind the cluster's.
    const isRecent = Math.abs(now - (this.#renewals.get(id)?.at ?? NaN)) < slackMs;
    if (isRecent && Math.abs(now + lifeMs - expireAt) < slackMs) return true;
    const renewal = kv.atomic().check({ key, versionstamp }).setExpiry(key, expiryOf(lifeMs));
    const { ok } = await renewal.commit(call);
    if (ok) this.#noteRenewal(id, kv);
    return ok;
  }

  #noteRenewal(id: string, kv: Kv): void {
    this.#renewals.add({ key: id, bytes: renewalBytes + 2 * id.length, at: kv[readsTime]() });
  }

  /** A request's session, which has methods, is in use: its lifetime starts anew, whichever clock its date came from. */
  #lifeOf(session: Partial<SessionData>, isInUse: boolean = 'resetMaxAge' in session): number {
    const { originalMaxAge, maxAge = originalMaxAge } = session.cookie ?? {};
    if (isInUse && typeof originalMaxAge === 'number') return originalMaxAge;
    const lives = [expiresOf(session) - Date.now(), maxAge];
    return lives.find((ms) => Number.isFinite(ms)) ?? this.#ttlMs;
  }
}

function contentOf(session: SessionData): Content {
  const { cookie } = session;
  const attributes = JSON.stringify(cookie, (name, value: unknown) =>
    name === 'expires' || name === 'originalMaxAge' ? undefined : value,
  );
  const text = JSON.stringify({ ...session, cookie: attributes });
  return { text, lifeMs: typeof cookie.originalMaxAge === 'number' ? cookie.originalMaxAge : NaN };
}

/** The middleware derives the lifetime from two readings of the clock, so the lifetime drifts in a request. */
function isSame(before: Content, after: Content): boolean {
  const driftMsMax = Math.min(cookieResolutionMs, renewalShareMin * before.lifeMs);
  const hasSameLife =
    Object.is(before.lifeMs, after.lifeMs) || Math.abs(before.lifeMs - after.lifeMs) <= driftMsMax;
  return hasSameLife && before.text === after.text;
}

function expiryOf(lifeMs: number): { expireIn: number } {
  return { expireIn: Math.ceil(Math.min(Math.max(0, lifeMs), lifeMsMax)) };
}

/** Returns NaN for a cookie that lasts until the browser closes, whose `expires` is null or false. */
function expiresOf({ cookie }: Partial<SessionData>): number {
  // oxlint-disable-next-line typescript/no-deprecated -- only setting `expires` is discouraged
  return cookie?.expires ? new Date(cookie.expires).getTime() : NaN;
}

function parse(text: unknown): SessionData {
  // oxlint-disable-next-line typescript/no-unsafe-return -- The application defines a session's fields.
  if (typeof text === 'string' && text.startsWith('{')) return JSON.parse(text);
  throw new TypeError("an entry under the store's prefix is not a session; choose another prefix");
}

function respond<T>(reply: Callback<T> | undefined, act: () => Promise<T>): unknown {
  const result = act();
  // A failure is handled even without a callback, because `req.session.destroy()` drops the promise.
  void result.then(
    (value) => reply?.(null, value),
    (error: unknown) => reply?.(error),
  );
  return reply ? undefined : result;
}
