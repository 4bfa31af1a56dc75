/** Gives a page one client for its whole life, and tells the client when the identity library has another user. */
import React from 'react';
import { toObject } from '../../base/realms.ts';
import type { KvCachedTokenFunction, KvTokenFunction } from '../core/token-function.ts';
import { opensNow } from '../internal/markers.ts';
import type { Kv } from '../kv.ts';
import type { OpenKvOptions } from '../web/open-kv.ts';
import { resetFeeds } from './feeds.ts';
import { idOf } from './stores.ts';

/** Undefined while the identity library is loading. */
type User = string | number | null | undefined;

/** The props of `KvProvider`: the options of the web client's `openKv`, or a client that is already open. */
export type KvProviderProps = { readonly children?: React.ReactNode } & (
  | (Omit<OpenKvOptions, 'token' | 'accessToken' | 'followUser' | 'lazy'> & {
      /** From `kvorum-web` or `kvorum-web/lazy`. The page chooses, so that it downloads only that client. */
      readonly openKv: (options: OpenKvOptions) => Promise<Kv>;
      /** Returns the user's token, or null. It may be another function in each render. */
      readonly token: KvTokenFunction | KvCachedTokenFunction;
      /** The identity library's id of the user, null if nobody is signed in, or undefined while the library loads. A change ends the former user's data and calls at once. */
      readonly user: User;
    })
  | {
      /** The provider does not close this client. */
      readonly kv: Kv;
    }
);

type Opening = Exclude<KvProviderProps, { readonly kv: Kv }>;

/** The props as of the last commit, which the client's token function reads. */
type Page = { readonly kv: Kv; props: Opening; hasLoaded?: boolean };

type Provided = { readonly kv: Kv; readonly isChangingUser?: () => boolean };

const { createElement, useContext, useMemo, useState } = React;
const Context = /* @__PURE__ */ React.createContext<Provided | undefined>(undefined);
/** React 18 warns of a layout effect on a server. */
const useEarlyEffect = 'document' in globalThis ? React.useLayoutEffect : React.useEffect;

/** Provides the client that `useKv` returns. */
export function KvProvider(props: KvProviderProps): React.ReactElement {
  const given = 'kv' in props ? props.kv : undefined;
  const value = useMemo(() => given && { kv: given }, [given]);
  checkUser(props);
  if ('kv' in props) return createElement(Context.Provider, { value }, props.children);
  // Another cluster or database needs another client.
  return createElement(OpeningProvider, { ...props, key: idOf([props.endpoints, props.database]) });
}

/** Only `user` tells the provider of a sign-out. The client would keep the former user's token until its renewal. */
function checkUser(props: KvProviderProps): void {
  if (!('kv' in props) && !('user' in props))
    throw new TypeError(
      "KvProvider: pass user: the identity library's id of the user, null if nobody is signed in, or undefined while it loads",
    );
  if ('kv' in props && 'user' in props)
    throw new TypeError(
      'KvProvider: user has no effect with kv; pass openKv and token instead of kv, or call kv.user.reset() at a sign-out',
    );
}

/** Returns the client of the nearest `KvProvider`. */
export function useKv(): Kv {
  const provided = useContext(Context);
  if (provided === undefined) throw new Error('useKv needs a KvProvider above its component');
  return provided.kv;
}

/** True in the render that has the next user, while the client and its hooks still have the former user. */
export function useIsChangingUser(kv: unknown): boolean {
  const provided = useContext(Context);
  return provided?.kv === kv && provided?.isChangingUser?.() === true;
}

/** The client needs no closing: without calls and hooks, it has neither a connection nor a timer. */
function OpeningProvider(props: Opening): React.ReactElement {
  const [page] = useState(() => openPage(props));
  const { user, children } = props;
  const value = useMemo(
    () => ({ kv: page.kv, isChangingUser: () => hasLeft(page, user) }),
    [page, user],
  );
  // A sibling before the children, so that its effect runs before theirs.
  const first = createElement(Commit, { page, props });
  return createElement(Context.Provider, { value }, first, children);
}

function Commit({ page, props }: { readonly page: Page; readonly props: Opening }): null {
  useEarlyEffect(() => {
    const { kv, props: before } = page;
    const mustReset = hasLeft(page, props.user);
    page.props = props;
    page.hasLoaded ||= props.user !== undefined;
    if (mustReset) {
      kv.user.reset();
      resetFeeds(kv);
    } else if (before.user !== props.user && kv.user.state !== 'signed-in') {
      // `useKvUser` shows a failure.
      kv.renewToken().catch(() => undefined);
    }
  });
  return null;
}

/**
 * While the library was loading for the first time, the client may already have begun calls for the user who now appears.
 * Between two users, the library may still have had the former's token.
 */
function hasLeft({ props, hasLoaded = false }: Page, user: User): boolean {
  return props.user !== user && (hasLoaded || user === null);
}

function openPage(props: Opening): Page {
  const { openKv, token: given, user: _user, children: _children, ...options } = props;
  if (typeof given !== 'function')
    throw new TypeError(
      'KvProvider: token must be a function, such as getToken and not getToken()',
    );
  const token: KvCachedTokenFunction = (...fresh) => {
    const { user, token: ask } = page.props;
    // Some libraries throw when nobody is signed in.
    return user === null ? null : ask(...fresh);
  };
  const { [opensNow]: open }: { [opensNow]?: (options: OpenKvOptions) => Kv } = toObject(openKv);
  if (open === undefined)
    throw new TypeError(
      "KvProvider: pass the web client's openKv, as in openKv={openKv}, or pass kv",
    );
  const page: Page = { kv: open({ ...options, token }), props };
  return page;
}
