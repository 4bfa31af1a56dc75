/** Signing in and out, and the check of every other request. */
import { Hono } from 'hono';
import type { Context, MiddlewareHandler } from 'hono';
import { deleteCookie, getCookie, setCookie } from 'hono/cookie';
import * as v from 'valibot';
import type { Backend } from '../backend.ts';
import { ApiError } from '../errors.ts';
import { isWrite } from '../guards.ts';
import { readBody } from '../input.ts';
import { isSameSecret, sessionMs } from './sessions.ts';
import type { Session, Sessions } from './sessions.ts';
import { probeToken } from './token-probe.ts';
import type { LoginRequest, LoginResponse, SessionInfo } from './types.ts';

declare module 'hono' {
  interface ContextVariableMap {
    /** Set by `requireSession`. */
    session: Session;
  }
}

const loginBytesMax = 4096;
const loginSchema: v.GenericSchema<LoginRequest> = v.object({ secret: v.string() });
const cookiePath = '/api';

export function sessionRoutes(
  backend: Backend,
  options: { readonly sessions: Sessions; readonly secret: string; readonly version: string },
): Hono {
  const { sessions, version } = options;
  const isLimited = backend.target.kind === 'cluster' ? probeToken(backend.cluster()) : undefined;
  return new Hono()
    .post('/', async (c) => {
      const { secret } = await readBody(c, loginSchema, { bytesMax: loginBytesMax });
      if (!isSameSecret(secret.trim(), options.secret)) {
        const advice = 'open the link that it printed when it started';
        throw new ApiError(401, 'LOGIN_REQUIRED', `this is not the console's secret; ${advice}`);
      }
      // The browser's other tabs keep working if the link is opened again.
      const session = sessions.find(getCookie(c, cookieName(c))) ?? sessions.open();
      setCookie(c, cookieName(c), session.cookie, {
        path: cookiePath,
        httpOnly: true,
        sameSite: 'Strict',
        secure: (c.req.header('origin') ?? c.req.url).startsWith('https:'),
        maxAge: sessionMs / 1000,
      });
      return c.json({ key: session.key } satisfies LoginResponse);
    })
    .get('/', requireSession(sessions), async (c) =>
      c.json(describeConsole(backend, version, (await isLimited?.()) === true)),
    )
    .delete('/', requireSession(sessions), (c) => {
      c.get('session').end();
      deleteCookie(c, cookieName(c), { path: cookiePath });
      return c.json({});
    });
}

export function requireSession(sessions: Sessions): MiddlewareHandler {
  return async (c, next) => {
    const session = sessions.find(getCookie(c, cookieName(c)));
    const key = c.req.header('kvorum-console-key') ?? (isWrite(c) ? '' : c.req.query('session'));
    if (session === undefined || !isSameSecret(key ?? '', session.key)) {
      throw new ApiError(401, 'LOGIN_REQUIRED', "sign in with the console's secret");
    }
    c.set('session', session);
    await next();
  };
}

/** Includes the port that the browser sees, so that two consoles on one host do not replace each other's cookie. */
function cookieName(c: Context): string {
  return `kvorum-console-${new URL(c.req.url).port}`;
}

function describeConsole(backend: Backend, version: string, isLimited: boolean): SessionInfo {
  const { target, defaultDatabase, controls } = backend;
  const mayAdminister = target.kind === 'cluster' && !isLimited;
  return {
    version,
    target,
    database: defaultDatabase ?? null,
    capabilities: {
      cluster: mayAdminister,
      catalog: mayAdminister,
      users: target.kind === 'cluster',
      backups: mayAdminister,
      controls: controls !== undefined,
    },
  };
}
