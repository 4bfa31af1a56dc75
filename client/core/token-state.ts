/** The state machine of a client's token (U-8). `TokenSource` feeds it, and decides when to call the token function. */
import type { KvorumCallError } from './errors.ts';

/** `waiting` while the client has no usable token. `signed-out` once the token function has returned null. `other-user` never occurs. */
export type KvUserState = 'waiting' | 'signed-in' | 'signed-out' | 'other-user';

export type HeldToken = {
  readonly text: string;
  /** The number of the renewal that returned the token. */
  readonly renewal: number;
  readonly expiresAt: { readonly monotonic: number; readonly wall: number };
  readonly earlyMs: number;
  isAccepted: boolean;
  /** Set once the token seems to have expired. Until then, calls wait for a new token. */
  awaitsRenewalUntil?: number;
};

export type TokenState = {
  readonly name: KvUserState;
  /** The token that calls use. */
  readonly token?: HeldToken | undefined;
  /** The last token that worked, in case a node refuses its successor. */
  readonly spare?: HeldToken | undefined;
  /** Why the last renewal gave no token. */
  readonly failure?: KvorumCallError | undefined;
  /** Why a node refused the last token. */
  readonly refusal?: KvorumCallError | undefined;
};

export type TokenEvent =
  | { readonly kind: 'token'; readonly token: HeldToken }
  | { readonly kind: 'signed-out' | 'failed'; readonly failure: KvorumCallError }
  | { readonly kind: 'accepted'; readonly token: HeldToken }
  | { readonly kind: 'refused'; readonly token: HeldToken; readonly refusal: KvorumCallError };

export function nextState(state: TokenState, event: TokenEvent): TokenState {
  const { name, token, spare } = state;
  switch (event.kind) {
    case 'token': {
      if (token?.text === event.token.text) return { name: 'signed-in', token, spare };
      const worked = token?.isAccepted === true ? token : spare;
      return { name: 'signed-in', token: event.token, spare: worked };
    }
    case 'signed-out':
      return { name: 'signed-out', failure: event.failure };
    case 'failed':
      return { ...state, failure: event.failure };
    case 'accepted':
      return event.token === token ? { ...state, spare: undefined } : state;
    case 'refused':
      if (event.token === spare) return { ...state, spare: undefined };
      if (event.token !== token) return state;
      if (spare) return { ...state, token: spare, spare: undefined };
      return {
        name: name === 'signed-in' ? 'waiting' : name,
        failure: state.failure,
        refusal: event.refusal,
      };
  }
}
