import { isError } from '../../base/realms.ts';

type Diagnosis = {
  readonly reason: string;
  /** No connection was established. Browsers and workers never reveal that. */
  readonly isUnsent: boolean;
  /** The server's certificate was refused, so a retry would fail too. */
  readonly isUntrusted: boolean;
};

const certificateCodes = /^(?:CERT_|UNABLE_TO_|ERR_TLS_CERT_)|SELF_SIGNED_CERT/;
/** Only as the code of a cause, as in Node.js. Other runtimes may have sent the request on an earlier connection. */
const connectCodes = /^(?:ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT)$/;
const denoConnectError = 'client error (Connect)';

/** Explains a rejection of `fetch`. */
export function diagnose(error: unknown): Diagnosis {
  // Node.js says only "fetch failed", and has the reason in the cause.
  const cause = isError(error) && isError(error.cause) ? error.cause : error;
  const code = isError(cause) && 'code' in cause ? String(cause.code) : '';
  const reason = isError(cause) && cause.message === '' ? code : String(cause);
  const isUnconnected =
    (cause !== error && connectCodes.test(code)) || reason.includes(denoConnectError);
  const isUntrusted =
    certificateCodes.test(code) || (isUnconnected && reason.includes('peer certificate'));
  return { reason, isUnsent: isUnconnected || isUntrusted, isUntrusted };
}
