/** Converts the catalog's ids and results to and from the messages of protos/storage.proto. */
import { formatUuid } from '../../../api/model/index.ts';
import { nameOf } from '../../../base/enum.ts';
import { invariant } from '../../../base/invariant.ts';
import * as wire from '../../../protos/gen/storage.ts';
import { UnknownFormatError } from '../../errors.ts';
import type { CatalogOutcome, CatalogResult } from '../model/catalog-command.ts';
import { asBuffer } from '../model/keyspace.ts';

const wireOutcomes = wire.CatalogOutcome;
const numberByOutcome = {
  done: wireOutcomes.CATALOG_OUTCOME_DONE,
  exists: wireOutcomes.CATALOG_OUTCOME_EXISTS,
  notFound: wireOutcomes.CATALOG_OUTCOME_NOT_FOUND,
  limit: wireOutcomes.CATALOG_OUTCOME_LIMIT,
} as const satisfies Record<CatalogOutcome, number>;
const databaseIdBytes = 16;

export function encodeCatalogResult({ outcome, id }: CatalogResult): wire.ICatalogResult {
  return { outcome: numberByOutcome[outcome], id: Buffer.from(id.replaceAll('-', ''), 'hex') };
}

/** Throws `UnknownFormatError` for an unknown outcome. */
export function decodeCatalogResult(result: wire.CatalogResult): CatalogResult {
  const outcome = nameOf(numberByOutcome, result.outcome);
  if (outcome === undefined) throw malformed('an unknown outcome');
  const hex = asBuffer(result.id).toString('hex');
  const isOfDatabase = hex.length === 2 * databaseIdBytes;
  return { kind: 'catalog', outcome, id: isOfDatabase ? formatUuid(hex) : hex };
}

/** Returns true for a lowercase UUID of any version. */
export function isUuid(text: string): boolean {
  return /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/.test(text);
}

export function bytesOfUuid(uuid: string): Uint8Array {
  return bytesOfHex(uuid.replaceAll('-', ''), databaseIdBytes);
}

export function bytesOfHex(hex: string, byteCount: number): Uint8Array {
  const bytes = Buffer.from(hex, 'hex');
  invariant(
    bytes.length === byteCount && hex.length === 2 * byteCount,
    'an id has the wrong length',
  );
  return bytes;
}

export function uuidOf(bytes: Uint8Array): string {
  return formatUuid(hexOf(bytes, databaseIdBytes));
}

export function hexOf(bytes: Uint8Array, byteCount: number): string {
  if (bytes.length !== byteCount) throw malformed('an id of the wrong length');
  return asBuffer(bytes).toString('hex');
}

function malformed(what: string): UnknownFormatError {
  return new UnknownFormatError(
    `the log contains a catalog command with ${what}; a newer version of Kvorum may have written it`,
  );
}
