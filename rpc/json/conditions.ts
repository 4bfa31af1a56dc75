/** Conditional requests (RFC 9110 §13). An entry's versionstamp is its entity tag. */
import { requireValid } from '../../api/wire/index.ts';
import { bytesOfHex, hexOf } from '../../base/byte-arrays.ts';
import {
  MutationKind,
  type IAtomicRequest,
  type ICheck,
  type IMutation,
} from '../../protos/gen/kv.ts';
import type { HttpHead } from '../http/http-port.ts';
import { Failure } from './failure.ts';

export const preconditionFailed = new Failure(
  412,
  'CHECK_FAILED',
  'The entry is not as If-Match or If-None-Match requires.',
);

/** A shell drops the quotes, and a proxy that compresses adds `W/`. */
function tagsOf(header: string): readonly string[] {
  return header.split(',').map((tag) =>
    tag
      .trim()
      .replace(/^(?:W\/)?"(.*)"$/, '$1')
      .toLowerCase(),
  );
}

export function matches(header: string, versionstamp: Uint8Array): boolean {
  return header === '*' || tagsOf(header).includes(hexOf(versionstamp));
}

/** Returns a commit that applies `mutation` only if the conditions hold. Throws `InvalidRequestError`. */
export function conditionally(mutation: IMutation, { header }: HttpHead): IAtomicRequest {
  const { key } = mutation;
  const [match, noneMatch] = [header('if-match'), header('if-none-match')];
  const checks: ICheck[] = [];
  if (noneMatch !== undefined) {
    requireValid(noneMatch === '*', 'In a write, If-None-Match must be *.');
    checks.push({ key });
  }
  // No check says "exists", but a change of the expiry conflicts if the entry does not.
  if (match === '*')
    return { checks, mutations: [{ key, kind: MutationKind.MUTATION_KIND_SET_EXPIRY }, mutation] };
  if (match !== undefined) {
    const tag = tagsOf(match).join();
    requireValid(
      /^[0-9a-f]{20}$/.test(tag),
      'In a write, If-Match must be * or one versionstamp of 20 hex digits.',
    );
    checks.push({ key, versionstamp: bytesOfHex(tag) });
  }
  return { checks, mutations: [mutation] };
}
