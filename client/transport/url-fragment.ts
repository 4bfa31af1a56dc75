/**
 * The fragment of a database's URL names the nodes and their CAs, so that a program needs no third variable and no file:
 * `#nodes=HOST:PORT,…&ca=CERTIFICATE,…`. The ports are gRPC ports, and a certificate is DER in base64url.
 */
import { findCaProblem } from '../../net/index.ts';

/** Windows limits a variable to 32 KiB. */
const fragmentCharactersMax = 16 * 1024;
/** Any other fragment is ignored, as Deno ignores all. */
const ownFragment = /#(?:[^#]*&)?(?:nodes|ca)=.*/s;
const nodeForm = /^(?:[\w.-]+|\[[\da-f:.]+\]):(\d{1,5})$/i;

export type Fragment = {
  /** As in `KVORUM_ENDPOINT`. */
  readonly nodes?: readonly string[];
  /** In PEM. */
  readonly ca?: string;
};

export function withoutFragment(url: string): string {
  return url.replace(ownFragment, '');
}

/** Throws `TypeError` for a damaged fragment. No message quotes the fragment, which would fill a screen. */
export function splitFragment(text: string): Fragment & { readonly url: string } {
  const url = withoutFragment(text);
  if (url === text) return { url };
  if (!/^https?:\/\//.test(url) || !URL.canParse(url)) {
    const advice = /^['"]/.test(url) ? '; remove the quotes, which docker --env-file keeps' : '';
    throw new TypeError(`not a URL like http://127.0.0.1:4512: ${url}#…${advice}`);
  }
  const damaged = (problem: string): TypeError =>
    new TypeError(
      `the part after # of ${url} is damaged: ${problem}; copy the whole value, or run kvorum connect again`,
    );
  if (text.length - url.length > fragmentCharactersMax) throw damaged('it is too long');
  const settings = new URLSearchParams(text.slice(url.length + 1));
  const [nodes, certificates] = ['nodes', 'ca'].map((name) => settings.get(name)?.split(','));
  if (settings.size > [nodes, certificates].filter(Boolean).length)
    throw damaged('it may have only nodes and ca, each once');
  if (nodes?.some((node) => !(Number(nodeForm.exec(node)?.[1]) <= 65_535)) === true)
    throw damaged('nodes is no list of HOST:PORT');
  const pems = certificates?.map(toPem);
  if (pems?.some((pem) => findCaProblem(pem) !== undefined) === true)
    throw damaged('ca is no list of whole certificates');
  const scheme = url.startsWith('https:') ? 'https://' : '';
  if (pems && scheme === '') throw damaged('it has a ca, but the URL lacks https://');
  return {
    url,
    ...(nodes && { nodes: nodes.map((node) => scheme + node) }),
    ...(pems && { ca: pems.join('') }),
  };
}

/** Takes only the certificates of `ca`, which may also hold a key. Leaves out a bundle of CAs that is too long. */
export function formatFragment({ nodes = [], ca = '' }: Fragment): string {
  const short = `#nodes=${nodes.map((node) => node.replace('https://', '')).join(',')}`;
  const certificates = [...ca.matchAll(/-----BEGIN CERTIFICATE-----([^-]+)-----END/g)].map(
    ([, body = '']) => Buffer.from(body, 'base64').toString('base64url'),
  );
  const long = `${short}&ca=${certificates.join(',')}`;
  return certificates.length === 0 || long.length > fragmentCharactersMax ? short : long;
}

function toPem(certificate: string): string {
  const body = Buffer.from(certificate, 'base64url').toString('base64');
  return `-----BEGIN CERTIFICATE-----\n${body.replaceAll(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`;
}
