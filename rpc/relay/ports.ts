/** What the parts of the relay share. */
import type { SessionRequest } from '../../api/model/index.ts';
import type { Clock } from '../../base/clock.ts';
import type { Party } from '../../base/fair-share.ts';
import type { KvorumError } from '../../base/errors.ts';
import type { MethodHandler, ServerCall } from '../../net/index.ts';
import type { Gateway, Groups } from '../../service/index.ts';
import type { DialPeer } from '../peer/channel.ts';

export type RelayDeps = {
  readonly clock: Clock;
  /** Of this node's own group. */
  readonly clusterId: string;
  /** Its streams must end when their peer falls silent. */
  readonly dialPeer: DialPeer;
  readonly routing: Pick<
    Groups['routing'],
    | 'isNeeded'
    | 'wasGivenForRestore'
    | 'publicClusterId'
    | 'generations'
    | 'findIdentityRefusal'
    | 'leaderPeerAddress'
    | 'locate'
    | 'findOther'
    | 'findTarget'
    | 'onChange'
  >;
  readonly gateway: Pick<Gateway, 'write'>;
  /** Cheap. Call `Relay.reportHealth` when it changes. */
  readonly isReady: () => boolean;
  /** Counts a failure that no handler has counted. */
  readonly onRefusal: (error: KvorumError) => void;
};

/** How a write can be repeated safely. With `inSession`, its handler must use the call's `writeId`. */
export type Repetition = 'asIs' | 'inSession';

export type RelayedCall = ServerCall & { readonly writeId?: SessionRequest | undefined };

export interface Failures extends Pick<ServerCall, 'fail'> {
  onMoving(reason: string, group?: number): void;
  /** Another node of the group may do better. If none does, the call fails with `error`, or else with NO_LEADER. */
  onUnavailable(reason: string, mayHaveRun: boolean, error?: KvorumError): void;
}

/** Takes an attempt's responses, and its one ending. */
export interface Outcomes extends Failures, Pick<ServerCall, 'tryRespond' | 'tryWrite' | 'end'> {}

/** What a request uses, and the cluster version of the first release that understands it. */
export type Feature = { readonly name: string; readonly version: number };

export type RelayedMethod = {
  readonly path: string;
  /** Authorizes and serves a call on this node. It fails with DATABASE_MOVING only if it has written nothing. */
  readonly handler: MethodHandler;
  readonly isWrite: boolean;
  /** Without a result, a write is never sent again if its response is lost. */
  readonly repetitionOf?: (request: Uint8Array) => Repetition | undefined;
  /** Returns true if the response says that something was already gone, which an earlier attempt may have caused. */
  readonly reportsAbsence?: ((response: Uint8Array) => boolean) | undefined;
  /** Returns true if the request only checks the connection and the token, so that an empty response will do. */
  readonly isOpening?: ((request: Uint8Array) => boolean) | undefined;
  /** Set if a node of an older release lacks the method. */
  readonly feature?: Feature | undefined;
  /** It has no default deadline, and ends when this node stops. */
  readonly isLongLived: boolean;
  /** The responses of a new call may follow those of an interrupted one. */
  readonly isResumable?: boolean;
  /** How long it may wait for a move; by default, until its deadline. */
  readonly waitMsMax?: number;
};

/**
 * Returns the party of a call; undefined if this node's handler should respond, as it does to a wrong token. A promise
 * may reject with a `KvorumError`.
 */
export type FindDatabase = () => Party | undefined | Promise<Party | undefined>;
