/** The errors of a request that the storage raises too, which cannot import api/errors.ts. */
import { defineError } from '../../base/errors.ts';

/** The index is still building, or its build has failed (Y-6). */
export class IndexNotReadyError extends defineError('IndexNotReadyError', 'INDEX_NOT_READY') {}

export class IndexNotFoundError extends defineError('IndexNotFoundError', 'INDEX_NOT_FOUND') {}
