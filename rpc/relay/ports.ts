/** What the parts of the relay share. */
import type { Clock } from '../../base/clock.ts';
import type { KvorumError } from '../../base/errors.ts';
import type { MethodHandler } from '../../net/index.ts';
import type { Groups } from '../../service/index.ts';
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
    | 'publicClusterId'
    | 'generations'
    | 'findIdentityRefusal'
    | 'leaderPeerAddress'
    | 'locate'
    | 'findOther'
    | 'findTarget'
    | 'onChange'
  >;
  /** Counts a failure that no handler has counted. */
  readonly onRefusal: (error: KvorumError) => void;
};

export type RelayedMethod = {
  readonly path: string;
  /** Authorizes and serves a call on this node. It fails with DATABASE_MOVING only if it has written nothing. */
  readonly handler: MethodHandler;
  /** It is never sent again if its response is lost. */
  readonly isWrite: boolean;
  /** It has no default deadline, and ends when this node stops. */
  readonly isLongLived: boolean;
  /** The responses of a new call may follow those of an interrupted one. */
  readonly isResumable?: boolean;
  /** How long it may wait for a move; by default, until its deadline. */
  readonly waitMsMax?: number;
};

/**
 * Returns the database of a call; undefined if this node's handler should respond, as it does to a wrong token. A promise
 * may reject with a `KvorumError`.
 */
export type FindDatabase = () => number | undefined | Promise<number | undefined>;
