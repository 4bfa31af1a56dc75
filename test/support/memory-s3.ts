/** An S3 server in memory, on loopback, with the habits of a real store. It ends with the test. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';

type Refusal = readonly [status: number, code: string, message?: string];
type Reply = { status: number; body?: Buffer | string; headers?: Record<string, string> };
type Request = { method: string; key: string; query: URLSearchParams; body: Buffer };

export type Habits = {
  /** The response to an upload that would reach `quotaBytes`, even an empty upload. */
  readonly whenFull?: Refusal;
  /** As Google Cloud Storage does. */
  readonly refusesMissingDelete?: boolean;
  /** Writes and deletes of one name that are closer than this get 429. */
  readonly nameIntervalMs?: number;
  readonly hasVersions?: boolean;
};

export const fullResponses = {
  'a quota of MinIO': [400, 'XMinioAdminBucketQuotaExceeded'],
  'full drives of MinIO': [507, 'XMinioStorageFull'],
  'a cap of Backblaze': [403, 'AccessDenied', 'Cannot upload files, storage cap exceeded.'],
  'another quota': [403, 'QuotaExceeded'],
} as const;

export class MemoryS3 {
  readonly objects = new Map<string, Buffer>();
  readonly uploads = new Map<string, Buffer[]>();
  /** The method and key of each request that got 429. */
  readonly throttled: string[] = [];
  quotaBytes = Infinity;
  /** `lose` carries the request out, and loses the response. */
  intercept: (request: Request) => Refusal | 'lose' | undefined = () => undefined;
  environment: Record<string, string> = {};
  readonly #habits: Habits;
  readonly #changedAt = new Map<string, number>();
  #uploadCount = 0;

  static async start(habits: Habits = {}): Promise<MemoryS3> {
    const s3 = new MemoryS3(habits);
    const server = createServer((request, response) => {
      s3.#serve(request).then(
        (reply) =>
          reply === undefined
            ? response.destroy()
            : response.writeHead(reply.status, { etag: '"1"', ...reply.headers }).end(reply.body),
        () => response.destroy(),
      );
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    s3.environment = {
      AWS_ENDPOINT_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      AWS_ACCESS_KEY_ID: 'test',
      AWS_SECRET_ACCESS_KEY: 'test',
      AWS_REGION: 'us-east-1',
      AWS_EC2_METADATA_DISABLED: 'true',
    };
    return s3;
  }

  private constructor(habits: Habits) {
    this.#habits = habits;
  }

  /** Includes the parts of unfinished uploads. */
  get usedBytes(): number {
    const all = [...this.objects.values(), ...[...this.uploads.values()].flat()];
    return all.reduce((sum, { length }) => sum + length, 0);
  }

  async #serve(incoming: IncomingMessage): Promise<Reply | undefined> {
    const { method = '', url = '', headers } = incoming;
    const { pathname, searchParams: query } = new URL(url, 'http://127.0.0.1');
    const key = decodeURIComponent(pathname).replace(/^\/[^/]*\/?/, '');
    const request = { method, key, query, body: await buffer(incoming) };
    const fault = this.intercept(request);
    const refusal = typeof fault === 'object' ? fault : this.#findRefusal(request);
    if (refusal !== undefined) return refuse(refusal);
    const isPart = query.has('uploads') || query.has('uploadId');
    const reply = isPart ? this.#serveParts(request) : this.#serveObjects(request, headers.range);
    return fault === 'lose' ? undefined : reply;
  }

  #findRefusal({ method, key, query, body }: Request): Refusal | undefined {
    const { whenFull, nameIntervalMs = 0 } = this.#habits;
    if (method === 'PUT' && this.usedBytes + body.length >= this.quotaBytes) return whenFull;
    const changesObject = query.has('uploadId')
      ? method === 'POST'
      : method === 'PUT' || method === 'DELETE';
    if (!changesObject) return undefined;
    if (performance.now() - (this.#changedAt.get(key) ?? -Infinity) < nameIntervalMs) {
      this.throttled.push(`${method} ${key}`);
      return [429, 'TooManyRequests'];
    }
    this.#changedAt.set(key, performance.now());
    return undefined;
  }

  #serveObjects({ method, key, query, body }: Request, range = ''): Reply {
    if (key === '') return this.#list(query);
    const found = this.objects.get(key);
    if (method === 'PUT') {
      this.objects.set(key, body);
      return { status: 200 };
    }
    if (found === undefined && (method === 'GET' || this.#habits.refusesMissingDelete === true))
      return refuse([404, 'NoSuchKey']);
    if (method === 'GET')
      return { status: range ? 206 : 200, body: found?.subarray(Number(range.slice(6, -1))) ?? '' };
    this.objects.delete(key);
    const isHidden = this.#habits.hasVersions === true;
    return { status: 204, headers: isHidden ? { 'x-amz-delete-marker': 'true' } : {} };
  }

  #list(query: URLSearchParams): Reply {
    const start = query.get('continuation-token') ?? query.get('start-after') ?? '';
    const keys = [...this.objects.keys()]
      .filter((key) => key.startsWith(query.get('prefix') ?? '') && key > start)
      .toSorted();
    const page = keys.slice(0, Number(query.get('max-keys')));
    return document('ListBucketResult', [
      tag('IsTruncated', page.length < keys.length),
      tag('NextContinuationToken', page.at(-1) ?? ''),
      ...page.map((key) =>
        tag('Contents', tag('Key', key) + tag('Size', this.objects.get(key)?.length ?? 0)),
      ),
    ]);
  }

  #serveParts({ method, key, query, body }: Request): Reply {
    const id = query.get('uploadId') ?? String((this.#uploadCount += 1));
    if (query.has('uploads')) {
      this.uploads.set(id, []);
      return document('InitiateMultipartUploadResult', [tag('UploadId', id)]);
    }
    const parts = this.uploads.get(id);
    if (parts === undefined) return refuse([404, 'NoSuchUpload']);
    if (method === 'PUT') {
      parts[Number(query.get('partNumber')) - 1] = body;
      return { status: 200 };
    }
    this.uploads.delete(id);
    if (method === 'DELETE') return { status: 204 };
    const count = String(body).split('<Part>').length - 1;
    this.objects.set(key, Buffer.concat(parts.slice(0, count)));
    return document('CompleteMultipartUploadResult', [tag('Key', key)]);
  }
}

function tag(name: string, content: string | number | boolean): string {
  return `<${name}>${content}</${name}>`;
}

function document(root: string, children: readonly string[], status = 200): Reply {
  return { status, body: tag(root, children.join('')) };
}

function refuse([status, code, message = code]: Refusal): Reply {
  return document('Error', [tag('Code', code), tag('Message', message)], status);
}
