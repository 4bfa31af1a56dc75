/** Holds one HTTP/2 connection to `anonymousBounds` until a request on it has carried a valid token. */
import type { InFlight } from '../../base/in-flight.ts';
import { anonymousBounds, narrowQuota } from '../socket/anonymous-limits.ts';
import type { Quota } from '../socket/server-limits.ts';
import { errorCode, violation } from './frames.ts';
import { keptBytesOf, type RequestHead } from './request-head.ts';
import type { Stream } from './stream.ts';

export class AnonymousGuard {
  wasAuthenticated = false;
  readonly #streams: InFlight<Stream>;
  readonly #hasGate: boolean;
  #quota: Quota | undefined = undefined;
  #headBytes = 0;
  readonly quotaOf = (pool: Quota): Quota =>
    this.isAnonymous ? (this.#quota ??= narrowQuota(pool)) : pool;

  constructor(streams: InFlight<Stream>, hasGate: boolean) {
    this.#streams = streams;
    this.#hasGate = hasGate;
  }

  /** True if a request was authenticated by its headers, or an open stream by its handler. */
  get isAuthenticated(): boolean {
    return (
      this.wasAuthenticated || this.#streams.values().some(({ isAuthenticated }) => isAuthenticated)
    );
  }

  /** As of the last check; `recheck` notices a token that has become valid since. */
  get isAnonymous(): boolean {
    return !this.wasAuthenticated && this.#hasGate;
  }

  recheck(): boolean {
    this.wasAuthenticated ||= this.isAuthenticated;
    return this.wasAuthenticated;
  }

  /** Throws if an unauthenticated client's flow control blocks too much output. */
  boundUnsent(): void {
    let bytes = 0;
    for (const { unsent } of this.#streams.values()) {
      for (const chunk of unsent) bytes += chunk.bytes.length;
    }
    if (bytes <= anonymousBounds.unreadBytesMax || this.recheck()) return;
    throw violation('too much is unread before authentication', errorCode.enhanceYourCalm);
  }

  /** Throws if an unauthenticated client has sent too many large header blocks. */
  boundHeads(head: RequestHead): void {
    const bytes = keptBytesOf(head);
    if (bytes > anonymousBounds.smallHeadBytesMax) this.#headBytes += bytes;
    if (this.#headBytes <= anonymousBounds.headBytesMax || this.recheck()) return;
    throw violation('too many large heads before authentication', errorCode.enhanceYourCalm);
  }
}
