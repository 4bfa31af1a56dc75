/** The errors of the JSON API, and their HTTP statuses. */
import { decodeFailureDetail } from '../../api/wire/index.ts';
import { statusesOf } from '../../base/error-codes.ts';
import type { WriteOutcome } from '../../base/errors.ts';
import { indexNamedBy } from '../../base/pinned-messages.ts';
import type { CallFailure, ResponseHead } from '../../net/index.ts';
import type { BufferedResponse } from '../http/http-port.ts';

/** A message may quote the input, and must stay a small response. */
const messageCharactersMax = 400;

type Details = {
  readonly outcome?: WriteOutcome;
  readonly retryable?: boolean;
  readonly [name: string]: unknown;
};

/** Not an `Error`: an absent key is routine, and a stack trace would cost more than the read. */
export class Failure {
  readonly status: number;
  readonly code: string;
  readonly error: Details;
  readonly json: string;

  static of({ message, details }: CallFailure): Failure {
    const detail = details && decodeFailureDetail(details);
    const { code = 'INTERNAL', outcome = 'unknown', retryable = false } = detail ?? {};
    // A proxy's 504 means the same, so one rule serves a client for both.
    const status = outcome === 'unknown' ? 504 : (statusesOf(code).json ?? 500);
    const index = detail?.index ?? indexNamedBy(code, message);
    return new Failure(status, code, message, {
      outcome,
      retryable,
      index,
      reason: detail?.reason,
    });
  }

  constructor(status: number, code: string, text: string, details?: Details) {
    const half = messageCharactersMax / 2;
    const message =
      text.length > messageCharactersMax ? `${text.slice(0, half)}…${text.slice(-half)}` : text;
    this.status = status;
    this.code = code;
    this.error = { code, message, outcome: 'not-applied', retryable: status === 503, ...details };
    this.json = JSON.stringify({ error: this.error });
  }

  toResponse(more: ResponseHead['fields'] = []): BufferedResponse {
    const { status } = this;
    const fields = [...commonFields, ...more];
    if (status === 401) fields.push(['www-authenticate', 'Bearer']);
    if (status === 503 || status === 429) fields.push(['retry-after', '1']);
    return { status, contentType: 'application/json', fields, body: Buffer.from(`${this.json}\n`) };
  }
}

/** A cached response would be a stale read, and versionstamps do not tell databases apart. */
export const commonFields: NonNullable<ResponseHead['fields']> = [['cache-control', 'no-store']];
