/** Converts the messages of the JSON services in time slices, and bounds the memory of those that wait. */
import { AnswerTooLargeError, limits, OverloadedError } from '../../../api/index.ts';
import { invariant } from '../../../base/invariant.ts';
import type { Party } from '../../../base/fair-share.ts';
import type { Codec } from '../../../protos/codec.ts';
import { convertFields } from '../../codec/json-fields.ts';
import { encodeResponse } from '../../codec/messages.ts';
import type { Slicer, Steps } from '../../json/slicer.ts';
import type { Route } from '../routes.ts';

/** A method in its two forms. */
export type Forms = {
  readonly binary: Pick<Route, 'access' | 'response'>;
  readonly json: { readonly response: Codec<unknown, object> };
};

/** Runs between steps, and throws if the result is no longer needed. */
type Check = () => void;

export class Converter {
  readonly #slicer: Slicer;

  constructor(slicer: Slicer) {
    this.#slicer = slicer;
  }

  /** Converts a decoded request in place. */
  async toBinary(party: Party, request: unknown, check: Check): Promise<void> {
    await this.#slicer.run(party, stepsOf(request, check));
  }

  async toJson(party: Party, forms: Forms, response: object, check?: Check): Promise<Uint8Array> {
    const bytes = encodeResponse(forms.binary, response);
    // A refusal would hide the outcome of a write, or lose a delivery.
    const mayFail = forms.binary.access !== 'write';
    const { database, user } = party;
    let held = 0;
    const hold = (more: number): void => {
      held += more;
      this.#slicer.heldBytes.add(database, more, user);
      check?.();
      if (!mayFail || held <= limits.smallResponseBytesMax) return;
      if (held - bytes.length > limits.jsonMessageCharactersMax) {
        throw new AnswerTooLargeError(
          `the response has over ${limits.jsonMessageCharactersMax} characters of JSON; request fewer keys`,
        );
      }
      if (!this.#slicer.heldBytes.hasRoom(database, 0, user)) {
        throw new OverloadedError(
          'too many responses are being converted to JSON: this user or this database is at its share; retry later',
        );
      }
    };
    try {
      hold(bytes.length);
      return await this.#slicer.run(party, recode(forms, bytes, hold));
    } finally {
      this.#slicer.heldBytes.add(database, -held, user);
    }
  }
}

/** Converts a small request in place, without pauses. */
export function toBinaryNow(request: unknown): unknown {
  Array.from(stepsOf(request, () => undefined));
  return request;
}

function* recode(
  { binary, json }: Forms,
  bytes: Uint8Array,
  onStep: (characters: number) => void,
): Steps<Uint8Array> {
  return encodeResponse(json, yield* stepsOf(binary.response.decode(bytes), onStep));
}

function* stepsOf(message: unknown, onStep: (characters: number) => void): Steps<object> {
  invariant(typeof message === 'object' && message !== null, 'a decoded message is an object');
  for (const characters of convertFields(message)) {
    onStep(characters);
    yield;
  }
  return message;
}
