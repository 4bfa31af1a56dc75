/**
 * All queue consumers of a program have their connections in one worker thread. It renews leases, responds to pings and
 * fails over even while a handler blocks the program's own thread, and it dies with the process.
 */
import type { Worker } from 'node:worker_threads';
import { KvorumCallError } from '../core/errors.ts';
import type { NextToken } from '../core/queue/listen.ts';
import { failedWith } from '../core/queue/outcome.ts';
import type { ListenOptions } from '../core/queue/queue-handlers.ts';
import type { Router } from '../core/router.ts';
import type { ConsumerRouteDeps } from '../core/streams/consumer-route.ts';
import { deno } from '../internal/deno-runtime.ts';
import { leaveAtExit } from './exit.ts';
import type { Addressed, Members, NewToken, Report, Request, Start } from './messages.ts';
import type { Target } from './target.ts';

type Consumer = { readonly take: (report: Report) => void; readonly fail: (error: Error) => void };

/** What stays in the program's thread. */
type ClientParts = Pick<Router, 'followMembers'> &
  Pick<ConsumerRouteDeps, 'onOutage'> & { readonly nextToken: NextToken | undefined };

export class ConsumerThread {
  /** Undefined until the first consumer. Resolves to undefined if the runtime allows no thread. */
  static #started: Promise<ConsumerThread | undefined> | undefined;
  readonly #worker: Worker;
  readonly #consumers = new Map<number, Consumer>();
  #consumerCount = 0;

  static get(): Promise<ConsumerThread | undefined> {
    return (this.#started ??= startWorker().then(
      (worker) => new ConsumerThread(worker),
      warnOfNoThread,
    ));
  }

  private constructor(worker: Worker) {
    this.#worker = worker;
    worker.on('message', ([id, report]: Addressed<Report>) =>
      this.#consumers.get(id)?.take(report),
    );
    worker.on('error', (error: Error) => {
      ConsumerThread.#started = undefined;
      for (const { fail } of this.#consumers.values()) fail(error);
    });
    worker.unref();
  }

  async reaches(target: Target): Promise<boolean> {
    const id = this.#consumerCount++;
    this.#worker.postMessage([id, { kind: 'probe', target }], []);
    const report = await new Promise<Report | undefined>((resolve) => {
      this.#consumers.set(id, { take: resolve, fail: () => resolve(undefined) });
    });
    this.#consumers.delete(id);
    return report?.kind === 'probed' && report.isReached;
  }

  /** Like `CoreClient.listen`, except that a `handle` that throws only fails its message. */
  async listen(
    target: Target,
    { signal, pull, handle, releasedAtExit, ...options }: ListenOptions,
    { nextToken, followMembers, onOutage }: ClientParts,
  ): Promise<void> {
    if (signal.aborted) return;
    const id = this.#consumerCount++;
    const send = (body: Start | NewToken | Members | Request): void =>
      this.#worker.postMessage([id, body], []);
    const stop = (): void => send({ kind: 'stop' });
    const nextOffer = new BigInt64Array(new SharedArrayBuffer(8));
    const onOffer = async ({
      offer,
      message,
      delivery,
    }: Report & { kind: 'offer' }): Promise<void> => {
      if (Atomics.compareExchange(nextOffer, 0, offer, offer + 1n) !== offer) return;
      const outcome = signal.aborted
        ? 'released'
        : await handle(message, delivery).catch(failedWith);
      send({ kind: 'settle', offer, outcome });
    };
    /** Kept here, because its cause may not be cloneable. */
    let tokenFailure: unknown;
    const onNeedsToken = ({ refusal }: Report & { kind: 'needsToken' }): void => {
      nextToken?.(refusal).then(
        (token) => send({ kind: 'token', token }),
        (error: unknown) => {
          tokenFailure = error;
          send({ kind: 'token' });
        },
      );
    };
    const asksForTokens = nextToken !== undefined;
    send({ kind: 'start', target, options, asksForTokens, awaited: pull?.count(), nextOffer });
    const unfollow = followMembers((members) => send({ kind: 'members', members }));
    pull?.onNode((count) => send({ kind: 'want', count }));
    signal.addEventListener('abort', stop);
    const stay = leaveAtExit((countdown) =>
      send({ kind: 'exit', released: releasedAtExit?.() ?? [], countdown }),
    );
    try {
      await new Promise<void>((resolve, reject) => {
        const take = (report: Report): void => {
          if (report.kind === 'offer') void onOffer(report);
          else if (report.kind === 'needsToken') onNeedsToken(report);
          else if (report.kind === 'ping') send({ kind: 'pong' });
          else if (report.kind === 'outage') onOutage?.(report.attempt);
          else if (report.kind === 'paused') send({ kind: 'resume', count: pull?.count() ?? 0 });
          else if (report.kind === 'ended' && report.failure)
            reject(tokenFailure ?? new KvorumCallError(...report.failure));
          else resolve();
        };
        this.#consumers.set(id, { take, fail: reject });
      });
    } finally {
      unfollow();
      signal.removeEventListener('abort', stop);
      stay();
      this.#consumers.delete(id);
    }
  }
}

export function warnOfNoThread(reason: unknown): undefined {
  process.emitWarning(
    `kvorum cannot use a thread, so a queue handler that blocks for its lease loses its message: ${String(reason)}`,
  );
}

async function startWorker(): Promise<Worker> {
  const threads = await import('node:worker_threads');
  const { source } = await import('./gen/source.ts');
  // The program's preloads must not run again. In Deno, a copy of the environment would need a permission.
  // oxlint-disable-next-line node/no-process-env -- only passed on
  const env = deno === undefined ? { ...process.env, NODE_OPTIONS: '' } : {};
  const worker = new threads.Worker(source, { eval: true, env, execArgv: [] });
  await new Promise((resolve, reject) => {
    worker.once('message', resolve).once('error', reject);
  });
  return worker;
}
