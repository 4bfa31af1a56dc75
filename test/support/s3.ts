/** A real S3 server on loopback: `rclone serve s3` over a temporary directory. `await using` ends it. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from './free-ports.ts';
import { isMissing } from '../system/interop/tools.ts';

const [accessKey, secretKey] = ['test-access-key', 'test-secret-key'];

/** Use it with `skipIf`, which reports the tests as skipped. */
export const lacksS3 = isMissing('rclone', 'sh', [
  '-c',
  'rclone serve s3 --help | grep -e --auth-key',
]);

export class S3Server implements AsyncDisposable {
  /** A bucket that exists. */
  readonly url = 's3://backups';
  readonly port: number;
  readonly #root = mkdtempSync(join(tmpdir(), 'kvorum-s3-'));
  #child: ChildProcess | undefined;

  static async start(): Promise<S3Server> {
    const [port = 0] = await freePorts(1);
    const server = new S3Server(port);
    await server.resume();
    return server;
  }

  private constructor(port: number) {
    this.port = port;
    mkdirSync(this.directory);
  }

  /** The objects of the bucket, as files. */
  get directory(): string {
    return join(this.#root, 'backups');
  }

  /** Directs a client to this server, and away from AWS and its metadata service. */
  get environment(): Record<string, string> {
    return {
      AWS_ENDPOINT_URL: `http://127.0.0.1:${this.port}`,
      AWS_ENDPOINT_URL_S3: '',
      AWS_ACCESS_KEY_ID: accessKey,
      AWS_SECRET_ACCESS_KEY: secretKey,
      AWS_REGION: 'us-east-1',
      AWS_EC2_METADATA_DISABLED: 'true',
    };
  }

  /** Starts the server again after `stop`, with the same port and objects. */
  async resume(): Promise<void> {
    const flags = ['--addr', `127.0.0.1:${this.port}`, '--auth-key', `${accessKey},${secretKey}`];
    // Leave its directory cache on: with `--dir-cache-time 0s`, rclone spins on a timer and starves requests.
    const child = spawn('rclone', ['serve', 's3', this.#root, ...flags, '--config', ''], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.#child = child;
    await new Promise<void>((resolve, reject) => {
      let log = '';
      child.stderr.on('data', (chunk: Buffer) => {
        log = (log + chunk.toString()).slice(-4096);
        if (log.includes('Starting s3 server')) resolve();
      });
      child.once('error', reject);
      child.once('close', () => reject(new Error(`rclone ended: ${log}`)));
    });
  }

  async stop(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill('SIGKILL') === true) await once(child, 'close');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    rmSync(this.#root, { recursive: true, force: true });
  }
}
