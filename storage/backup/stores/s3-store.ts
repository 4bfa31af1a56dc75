/** A store under a prefix of an S3 bucket. Import it lazily: the client takes long to load. */
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { S3, S3ServiceException } from '@aws-sdk/client-s3';
import type { ListObjectsV2Request } from '@aws-sdk/client-s3';
import { reasonOf } from '../../../base/errors.ts';
import { isError, toObject } from '../../../base/realms.ts';
import { BackupError } from '../errors.ts';
import { ByteReader } from '../format/byte-reader.ts';
import type { Bytes } from '../format/byte-reader.ts';
import { attemptsDefault, configOf } from './s3-config.ts';
import type { Environment } from './s3-config.ts';
import type { ListOptions, ReadRange, Store, StoredObject, StoredParts } from './store.ts';

const s3Defaults = {
  /** Some stores need parts of equal size. With `partsMax`, an object has at most 156 GiB. */
  partBytes: 16 * 1024 * 1024,
  pageSize: 1000,
  /** How long a connection may be silent. */
  silenceMs: 30_000,
};
const partsMax = 10_000;
/** How long the abort of a failed upload may take. */
const abortMs = 5000;
/** The codes of MinIO for a quota and for full drives, and the code that other stores use for a quota. */
const fullCodes = new Set(['XMinioAdminBucketQuotaExceeded', 'XMinioStorageFull', 'QuotaExceeded']);
/** Backblaze's code for its cap is `AccessDenied`, so only the message differs from that of wrong credentials. */
const fullText = /storage cap exceeded/i;

type Limits = typeof s3Defaults;
type Place = { readonly bucket: string; readonly prefix: string };
type ObjectId = { readonly Bucket: string; readonly Key: string };
/** Makes a request, with the client's retries, and converts its failure. */
type Send = <Response>(
  request: (s3: S3, how: { readonly abortSignal?: AbortSignal }) => Promise<Response>,
) => Promise<Response>;

export class S3Store implements Store {
  readonly #client: S3;
  readonly #place: Place;
  readonly #limits: Limits;
  keepsVersions = false;

  /** `prefix` is empty or ends with a slash. Sends nothing. */
  static async open(
    place: Place,
    environment: Environment,
    changedLimits: Partial<Limits> = {},
  ): Promise<S3Store> {
    const limits = { ...s3Defaults, ...changedLimits };
    const config = await configOf(environment, limits.silenceMs);
    const client = new S3(config);
    const hasRegion = await client.config.region().then(Boolean, () => false);
    // Other stores than AWS seldom need a region, and AWS redirects to the right one.
    const usable = hasRegion ? client : new S3({ ...config, region: 'us-east-1' });
    waitWhenThrottled(usable);
    return new S3Store(usable, place, limits);
  }

  private constructor(client: S3, place: Place, limits: Limits) {
    this.#client = client;
    this.#place = place;
    this.#limits = limits;
  }

  locate(name: string): string {
    return `s3://${this.#place.bucket}/${this.#place.prefix}${name}`;
  }

  /** Holds one part in memory. */
  async put(name: string, content: Bytes, signal?: AbortSignal): Promise<void> {
    const input = new ByteReader(content);
    const send = this.#sender('write', name, signal);
    try {
      const first = await input.read(this.#limits.partBytes);
      if (first.length === this.#limits.partBytes) await this.#putParts(name, first, input, signal);
      else await send((s3, how) => s3.putObject({ ...this.#idOf(name), ...bodyOf(first) }, how));
    } finally {
      await input.close();
    }
  }

  async #putParts(
    name: string,
    first: Buffer,
    rest: ByteReader,
    signal?: AbortSignal,
  ): Promise<void> {
    let parts = await this.multipart.begin(name, signal);
    try {
      for (let part = first; part.length > 0; part = await rest.read(this.#limits.partBytes))
        parts = await this.multipart.add(name, parts, part, signal);
      await this.multipart.complete(name, parts, signal);
    } catch (error) {
      await this.multipart.abort(name, parts);
      throw error;
    }
  }

  readonly multipart: NonNullable<Store['multipart']> = {
    begin: async (name, signal) => {
      const send = this.#sender('write', name, signal);
      const { UploadId = '' } = await send((s3, how) =>
        s3.createMultipartUpload(this.#idOf(name), how),
      );
      return { uploadId: UploadId, tags: [] };
    },
    add: async (name, { uploadId, tags }, part, signal): Promise<StoredParts> => {
      if (tags.length >= partsMax)
        throw new BackupError('TOO_LARGE', `${this.locate(name)} needs over ${partsMax} parts`);
      const request = {
        ...this.#idOf(name),
        UploadId: uploadId,
        PartNumber: tags.length + 1,
        ...bodyOf(part),
      };
      const { ETag = '' } = await this.#sender(
        'write',
        name,
        signal,
      )((s3, how) => s3.uploadPart(request, how));
      return { uploadId, tags: [...tags, ETag] };
    },
    complete: async (name, { uploadId, tags }, signal) => {
      const Parts = tags.map((ETag, at) => ({ PartNumber: at + 1, ETag }));
      const whole = { ...this.#idOf(name), UploadId: uploadId, MultipartUpload: { Parts } };
      await this.#sender(
        'write',
        name,
        signal,
      )((s3, how) => s3.completeMultipartUpload(whole, how));
    },
    abort: async (name, { uploadId }) => {
      // If this fails, the parts stay invisible until the bucket's lifecycle rule removes them.
      const abortSignal = AbortSignal.timeout(abortMs);
      const upload = { ...this.#idOf(name), UploadId: uploadId };
      await this.#client.abortMultipartUpload(upload, { abortSignal }).catch(() => undefined);
    },
  };

  /** Resumes a download that breaks off, as long as it makes progress. */
  async *get(name: string, signal?: AbortSignal, range: ReadRange = {}): Bytes {
    const send = this.#sender('read', name, signal);
    let { offset = 0 } = range;
    let version: string | undefined;
    for (let failures = 1; ; failures += 1) {
      const rest = offset > 0 && { Range: `bytes=${offset}-`, IfMatch: version };
      const request = { ...this.#idOf(name), ...rest };
      const { Body, ETag, ContentLength } = await send((s3, how) => s3.getObject(request, how));
      if (!(Body instanceof Readable)) return;
      version = ETag;
      if (ContentLength !== undefined) range.onSize?.(offset + ContentLength);
      try {
        for await (const chunk of Body as AsyncIterable<Uint8Array>) {
          offset += chunk.length;
          failures = 0;
          yield chunk;
        }
        return;
      } catch (error) {
        signal?.throwIfAborted();
        if (failures >= attemptsDefault) throw explain(error, `cannot read ${this.locate(name)}`);
      }
    }
  }

  async *list(folder: string, options: ListOptions = {}): AsyncGenerator<StoredObject> {
    const { bucket, prefix } = this.#place;
    const { startAfter, signal, pageSize = this.#limits.pageSize } = options;
    const send = this.#sender('list', folder, signal);
    const range = { Bucket: bucket, Prefix: prefix + folder, MaxKeys: pageSize };
    let start: Partial<ListObjectsV2Request> | undefined =
      startAfter === undefined ? {} : { StartAfter: prefix + startAfter };
    while (start !== undefined) {
      const request: ListObjectsV2Request = { ...start, ...range };
      const page = await send((s3, how) => s3.listObjectsV2(request, how));
      // Some servers, such as rclone, sort by age, and ignore a start that is not an object.
      yield* (page.Contents ?? [])
        .map(({ Key = '', Size = 0 }) => ({ name: Key.slice(prefix.length), bytes: Size }))
        .filter(({ name }) => name > (startAfter ?? ''))
        .toSorted((a, b) => (a.name < b.name ? -1 : 1));
      const ContinuationToken = page.IsTruncated === true ? page.NextContinuationToken : undefined;
      start = ContinuationToken === undefined ? undefined : { ContinuationToken };
    }
  }

  async delete(name: string, signal?: AbortSignal): Promise<void> {
    const send = this.#sender('delete', name, signal);
    const response = await send((s3, how) =>
      s3.deleteObject(this.#idOf(name), how).catch(ignoreMissingObject),
    );
    this.keepsVersions ||= response?.DeleteMarker === true;
  }

  close(): void {
    this.#client.destroy();
  }

  #idOf(name: string): ObjectId {
    return { Bucket: this.#place.bucket, Key: this.#place.prefix + name };
  }

  #sender(verb: string, name: string, signal: AbortSignal | undefined): Send {
    return async (request) => {
      try {
        return await request(this.#client, signal === undefined ? {} : { abortSignal: signal });
      } catch (error) {
        signal?.throwIfAborted();
        throw explain(error, `cannot ${verb} ${this.locate(name)}`);
      }
    };
  }
}

/**
 * R2 and Google Cloud Storage take one write a second to a name, and respond with 429 to more. The client's own pauses
 * are random, and could spend all attempts within that second.
 */
function waitWhenThrottled(client: S3): void {
  client.middlewareStack.add(
    (next) => async (request) => {
      const result = await next(request);
      const response = toObject(result.response);
      const headers = toObject(Reflect.get(response, 'headers'));
      if (Reflect.get(response, 'statusCode') === 429 && !('retry-after' in headers))
        Reflect.set(headers, 'retry-after', '1');
      return result;
    },
    { step: 'deserialize', priority: 'low' },
  );
}

/** S3 responds with 204 to the delete of a missing object, and Google Cloud Storage with 404. */
function ignoreMissingObject(error: unknown): undefined {
  const isMissing = error instanceof S3ServiceException && error.$metadata.httpStatusCode === 404;
  if (!isMissing || error.name === 'NoSuchBucket') throw error;
  return undefined;
}

function bodyOf(Body: Buffer): { readonly Body: Buffer; readonly ContentMD5: string } {
  return { Body, ContentMD5: createHash('md5').update(Body).digest('base64') };
}

function explain(error: unknown, what: string): BackupError {
  const advice = 'check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY';
  if (isError(error) && error.name === 'CredentialsProviderError')
    return new BackupError('PERMISSION_DENIED', `${what}: found no credentials; ${advice}`, error);
  const { $metadata }: { readonly $metadata?: unknown } = toObject(error);
  if (Reflect.get(toObject($metadata), 'httpStatusCode') === 407) {
    const problem = 'the proxy of HTTP_PROXY refused with status 407; check its user and password';
    return new BackupError('UNAVAILABLE', `${what}: ${problem}`, error);
  }
  if (!(error instanceof S3ServiceException)) {
    // A host with several addresses fails with one error for each, and no message.
    const reason = reasonOf(
      error instanceof AggregateError && !error.message ? error.errors[0] : error,
    );
    return new BackupError('UNAVAILABLE', `${what}: ${reason.split('\n')[0] ?? ''}`, error);
  }
  const status = error.$metadata.httpStatusCode ?? 500;
  const message = `${what}: ${error.name}: ${error.message.replace(/\.$/, '')}`;
  if (status === 404) return new BackupError('NOT_FOUND', message, error);
  if (status === 507 || fullCodes.has(error.name) || fullText.test(error.message))
    return new BackupError('DISK_FULL', `${message}; free space, or raise the quota`, error);
  if (status === 413 || error.name === 'EntityTooLarge')
    return new BackupError('TOO_LARGE', message, error);
  if (status === 401 || status === 403)
    return new BackupError('PERMISSION_DENIED', `${message}; ${advice}`, error);
  return new BackupError(status >= 500 || status === 429 ? 'UNAVAILABLE' : 'IO', message, error);
}
