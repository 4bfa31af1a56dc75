/** Manages indexes. The node validates, waits and words the errors. These calls reject with `KvorumCallError`. */
import { indexMethods } from '../../api/index-methods.ts';
import { toCreateRequest, type NewIndex } from '../../api/model/index.ts';
import type * as wire from '../../protos/gen/index.ts';
import type { CoreClient } from './client.ts';

/** A verification stops once it has found this many. */
const problemsMax = 100;

export type IndexInfo = wire.Index;

export class IndexCalls {
  readonly #client: Pick<CoreClient, 'call'>;

  constructor(client: Pick<CoreClient, 'call'>) {
    this.#client = client;
  }

  /** Does not wait for the build. */
  create(definition: NewIndex): Promise<wire.CreateIndexResponse> {
    return this.#client.call(indexMethods.CreateIndex, toCreateRequest(definition));
  }

  async list(filter: wire.IListIndexesRequest = {}): Promise<readonly IndexInfo[]> {
    const request = { withSelection: true, withLeadingParts: true, ...filter };
    return (await this.#client.call(indexMethods.ListIndexes, request)).indexes;
  }

  /** Rejects with INDEX_CONFLICT if the build fails, and with INDEX_NOT_FOUND if the index is dropped. */
  async untilReady(name: string, onProgress?: (index: IndexInfo) => void): Promise<IndexInfo> {
    for (;;) {
      for (const index of await this.list({ name, wait: true, withProgress: onProgress && true })) {
        if (index.state === 'ready') return index;
        onProgress?.(index);
      }
    }
  }

  /** Returns false if there is no such index. */
  async drop(name: string): Promise<boolean> {
    return (await this.#client.call(indexMethods.DropIndex, { name })).existed;
  }

  async verify(
    name: string,
    onProgress?: (checked: number, permille?: number) => void,
  ): Promise<{ checked: number; problems: string[] }> {
    const problems: string[] = [];
    let checked = 0;
    let cursor: Uint8Array | undefined;
    do {
      const step = await this.#client.call(indexMethods.VerifyIndex, { name, cursor });
      problems.push(...step.problems);
      checked += step.checked;
      cursor = step.cursor;
      onProgress?.(checked, step.permille);
    } while (cursor.length > 0 && problems.length < problemsMax);
    return { checked, problems };
  }
}
