/** Tells nodes which views have ended. A release that is lost does no harm: the node ends an idle view by itself. */
import { releasedViewsMax } from '../../api/limits.ts';
import { kvMethods } from '../../api/methods.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { Consistency } from '../../protos/gen/kv.ts';
import { idempotentAttemptMs } from './attempt.ts';
import type { Router } from './router.ts';
import type { ClientChannel } from './transport.ts';

/** The views that end within this time share a request. */
const gatherMs = 100;
const { Get } = kvMethods;

export class ReleasedViews {
  readonly #clock: Clock;
  readonly #router: Router;
  readonly #byKeeper = new Map<ClientChannel, Uint8Array[]>();
  #timer: Timer | undefined;
  /** Not a flag, because in workerd a timer ends with its request. */
  #dueAt = -Infinity;

  constructor(clock: Clock, router: Router) {
    this.#clock = clock;
    this.#router = router;
  }

  add(keeper: ClientChannel, versionstamp: Uint8Array): void {
    const views = this.#byKeeper.get(keeper) ?? [];
    this.#byKeeper.set(keeper, views);
    const now = this.#clock.monotonic();
    if (views.push(versionstamp) === releasedViewsMax) this.#send();
    else if (now >= this.#dueAt) {
      this.#dueAt = now + gatherMs;
      this.#timer = this.#clock.after(gatherMs, () => this.#send());
    }
  }

  close(): void {
    this.#timer?.cancel();
    this.#dueAt = Infinity;
  }

  #send(): void {
    this.#dueAt = -Infinity;
    for (const [channel, releasedViews] of this.#byKeeper) {
      const consistency = Consistency.CONSISTENCY_EVENTUAL;
      const request = Get.request.encode({ consistency, releasedViews }).finish();
      // A repeat could release the view of another transaction. A failure is not held against the node.
      const policy = {
        purpose: 'eventual',
        mayRetry: () => false,
        mayBeImpossible: true,
        channel,
      } as const;
      this.#router
        .call({ timeoutMs: idempotentAttemptMs }, policy, (to, timing) =>
          to.unary(Get.path, request, timing),
        )
        .catch(() => undefined);
    }
    this.#byKeeper.clear();
  }
}
