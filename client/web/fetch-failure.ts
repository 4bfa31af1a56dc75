import { realDeno } from '../../base/runtime.ts';
import { isError, toObject } from '../../base/realms.ts';
import { isBrowser, isolatesRequests } from './runtime.ts';

type Diagnosis = {
  readonly reason: string;
  /** No connection was established. Browsers never reveal that. */
  readonly isUnsent: boolean;
  /** The runtime refused the server's certificate or the request, so a retry would fail too. */
  readonly isFinal: boolean;
  /** Node.js permits no connection, to any URL. */
  readonly isDenied?: boolean;
};

const certificateCodes = /^(?:CERT_|UNABLE_TO_|ERR_TLS_CERT_)|SELF_SIGNED_CERT/;
/** Only as the code of a cause, as in Node.js. Other runtimes may have sent the request on an earlier connection. */
const connectCodes = /^(?:ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT)$/;
/** In the words of Deno and of workerd. */
const connectErrors = /client error \(Connect\)|TLS handshake failed/;
const workerdCacheError = /The 'cache' field .* is not implemented|Unsupported cache mode/;
/** All that older workerd, Chromium, Firefox and Safari say of a certificate, and of other failures too. */
const opaqueErrors = /internal error|Failed to fetch|NetworkError|Load failed/;

/** Explains a rejection of `fetch`. `unproven` is the URL, if it has never responded. */
export function diagnose(error: unknown, unproven = ''): Diagnosis {
  // Node.js says only "fetch failed", and has the reason in the cause.
  const cause = isError(error) && isError(error.cause) ? error.cause : error;
  const code = isError(cause) && 'code' in cause ? String(cause.code) : '';
  const reason = isError(cause) && cause.message === '' ? code : String(cause);
  const isUnconnected = (cause !== error && connectCodes.test(code)) || connectErrors.test(reason);
  const isUntrusted =
    certificateCodes.test(code) || (isUnconnected && reason.includes('peer certificate'));
  const refused = (advice: string): Diagnosis => ({
    reason: `${reason}; ${advice}`,
    isUnsent: true,
    isFinal: true,
  });
  const isDenied = code === 'ERR_ACCESS_DENIED';
  if (isDenied || (isError(cause) && cause.name === 'NotCapable'))
    return { ...refused('start the program with --allow-net'), isDenied };
  if (isUntrusted) return refused(certificateAdvice(`${code} ${reason}`));
  if (workerdCacheError.test(reason))
    return refused('omit the option cache: reads are fresh without it');
  const hints = unproven !== '' && opaqueErrors.test(reason) ? hiddenCausesAt(unproven) : [];
  return { reason: [reason, ...hints].join('; '), isUnsent: isUnconnected, isFinal: false };
}

function hiddenCausesAt(url: string): string[] {
  const { location }: { readonly location?: { readonly origin?: string } } = toObject(globalThis);
  const own = isBrowser() ? location?.origin : undefined;
  const { origin, protocol } = new URL(url);
  return [
    ...(own !== undefined && own !== origin
      ? [`if the cluster is up, the likely cause is that its nodes lack --cors-origins ${own}`]
      : []),
    ...(protocol === 'https:'
      ? [`if the server's certificate is from a private CA, ${trustAdvice()}`]
      : []),
  ];
}

function certificateAdvice(problem: string): string {
  if (/ALTNAME|not ?valid ?for ?name/i.test(problem))
    return 'use a host name that the certificate lists, or issue a certificate for this one';
  if (/expired|NOT_YET_VALID|not ?valid ?yet/i.test(problem))
    return "renew the server's certificate, or correct this machine's clock";
  return `to trust the certificate's CA, ${trustAdvice()}`;
}

function trustAdvice(): string {
  if (realDeno !== undefined) return 'start Deno with DENO_CERT=ca.pem';
  if (isolatesRequests)
    return "add ca.pem to workerd's tlsOptions.trustedCertificates, or use a public certificate";
  if (isBrowser()) return 'import ca.pem into the browser, or use a public certificate';
  return 'start the process with NODE_EXTRA_CA_CERTS=ca.pem';
}
