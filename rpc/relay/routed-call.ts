/**
 * A client's call at its entry node. It makes one attempt after another until the owner responds. A write that may have
 * been applied is repeated only if the owner will recognize it, or if it is idempotent.
 */
import { Backoff } from '../../base/backoff.ts';
import {
  DatabaseMovingError,
  DeadlineExceededError,
  limits,
  NoLeaderError,
  OutcomeUnknownError,
  OverloadedError,
  StoppingError,
  UpgradeRequiredError,
} from '../../api/index.ts';
import type { Timer } from '../../base/clock.ts';
import type { KvorumError } from '../../base/errors.ts';
import type { FairShare, Party } from '../../base/fair-share.ts';
import { describeUnavailableGroup } from '../../base/pinned-messages.ts';
import { isPromise } from '../../base/realms.ts';
import type { CallFailure, RequestSink, ServerCall } from '../../net/index.ts';
import type { Group } from '../../protos/gen/groups.ts';
import { LocalAttempt, RemoteAttempt } from './attempts.ts';
import { failureOf } from './failures.ts';
import {
  frameCostBytes,
  hopsMax,
  pauseMsMax,
  pauseMsMin,
  readGraceMs,
  stalledUnitBytes,
} from './limits.ts';
import type { Line, Lines } from './lines.ts';
import type { FindDatabase, Outcomes, RelayDeps, RelayedMethod } from './ports.ts';
import { RoutedWrite } from './routed-write.ts';

export type RoutedCallDeps = Pick<RelayDeps, 'clock' | 'routing' | 'onRefusal'> & {
  readonly lines: Lines;
  /** See `stalledMax`. */
  readonly stalled: FairShare;
  /** The calls that have been relayed or have paused, and those that pause now. */
  readonly open: Set<RoutedCall>;
  readonly paused: Set<RoutedCall>;
  readonly isStopping: (method: RelayedMethod) => boolean;
};

export class RoutedCall implements Outcomes, RequestSink {
  readonly #method: RelayedMethod;
  readonly #call: ServerCall;
  readonly #find: FindDatabase;
  readonly #deps: RoutedCallDeps;
  #startedAt: number;
  /** Of a stream of requests, the first. The others are not read before a response, so only it is ever repeated. */
  #request: Buffer | undefined;
  #resumeReading: (() => void) | undefined;
  #isHalfClosed = false;
  #database = 0;
  #user: string | undefined;
  #attempt: LocalAttempt | RemoteAttempt | undefined;
  #requests: RequestSink | undefined;
  /** Set when a write first goes to another node. */
  #write: RoutedWrite | undefined;
  /** The groups of this round; the last is being asked. */
  #asked: Group[] = [];
  #timer: Timer | undefined;
  readonly #backoff = new Backoff({ first: pauseMsMin, max: pauseMsMax });
  #waitsSince: number | undefined;
  #unavailableSince: number | undefined;
  #leaveStalled: (() => void) | undefined;
  #hasResponded = false;
  #hasEnded = false;

  constructor(method: RelayedMethod, call: ServerCall, find: FindDatabase, deps: RoutedCallDeps) {
    this.#method = method;
    this.#call = call;
    this.#find = find;
    this.#deps = deps;
    this.#startedAt = deps.clock.monotonic();
    call.onCancelled = () => {
      if (this.#attempt instanceof LocalAttempt) this.#attempt.onCancelled?.();
      else this.#abort(new OutcomeUnknownError('the call was cancelled'));
    };
  }

  start(request: Buffer | undefined): this {
    this.#request = request;
    this.resume();
    return this;
  }

  /** Authorizes again, because a token or a name may have changed during a pause. */
  resume(): void {
    this.#timer?.cancel();
    this.#deps.paused.delete(this);
    const party = this.#find();
    if (isPromise(party)) {
      party.then(
        (late) => this.#route(late),
        (error: KvorumError) => this.#refuse(error),
      );
    } else this.#route(party);
  }

  /** A local handler ends its own call. */
  onStopping(): void {
    if (this.#attempt instanceof LocalAttempt || !this.#deps.isStopping(this.#method)) return;
    const mayHaveRun = this.#method.isWrite && this.#attempt !== undefined;
    this.#abort(mayHaveRun ? new OutcomeUnknownError('the node is stopping') : new StoppingError());
  }

  onMessage(message: Buffer): Promise<void> | undefined {
    if (this.#hasEnded) return undefined;
    const taken = this.#requests?.onMessage(message);
    const mayRepeat = !this.#hasResponded && !this.#hasEnded;
    if (mayRepeat) this.#request = message;
    const pause = mayRepeat
      ? new Promise<void>((resolve) => {
          this.#resumeReading = resolve;
        })
      : taken;
    return pause?.then(this.#call.keep(message.length));
  }

  onEnd(): void {
    this.#isHalfClosed = true;
    this.#requests?.onEnd();
  }

  tryRespond(message: Uint8Array): boolean {
    if (this.#write?.mayBeApplied === true && this.#method.reportsAbsence?.(message) === true) {
      this.#refuse(new OutcomeUnknownError('the response to the write was lost'));
      return true;
    }
    if (!this.#call.tryRespond(message)) return false;
    this.#write?.release(true);
    this.#finish();
    return true;
  }

  tryWrite(message: Uint8Array, onSent: () => void): boolean {
    if (!this.#hasResponded) this.#stopWaiting();
    this.#hasResponded = true;
    return this.#call.tryWrite(message, onSent);
  }

  end(): void {
    this.#finish();
    this.#call.end();
  }

  fail(failure: CallFailure): void {
    if (this.#write?.shouldRepeat(failure) !== true) {
      this.#conclude(failure);
      return;
    }
    this.#endAttempt();
    this.#endRound(() => new NoLeaderError(failure.message));
  }

  onMoving(reason: string, group?: number): void {
    const error = (): KvorumError => new DatabaseMovingError(reason);
    // A target that only points back at its source does not end the source's outage.
    if (this.#asked.length <= 1) this.#unavailableSince = undefined;
    if (!this.#endAttempt()) this.#conclude(failureOf(error()));
    else if (!this.#tryAsking(this.#deps.routing.findOther(group))) this.#endRound(error);
  }

  onUnavailable(reason: string, mayHaveRun: boolean, cause?: KvorumError): void {
    const message = describeUnavailableGroup(String(this.#asked.at(-1)?.name), reason);
    const error = (): KvorumError => cause ?? new NoLeaderError(message);
    const { clock, routing } = this.#deps;
    const write = this.#write;
    if (mayHaveRun && write !== undefined) {
      if (!write.isRepeatable) {
        this.#refuse(new OutcomeUnknownError(message));
        return;
      }
      write.mayBeApplied = true;
    }
    const downMs = clock.monotonic() - (this.#unavailableSince ??= clock.monotonic());
    // No other entry node could learn the outcome, so such a write waits until its deadline.
    const mayWait = downMs < limits.electionHoldMs || write?.mayBeApplied === true;
    if (!this.#endAttempt() || !mayWait) this.#refuse(error());
    else if (!this.#tryAsking(routing.findTarget(this.#database))) this.#endRound(error);
  }

  #route(party: Party | undefined): void {
    if (this.#hasEnded) return;
    this.#database = party?.database ?? 0;
    this.#user = party?.user;
    const place = party && this.#deps.routing.locate(party.database);
    if (place === undefined || place.kind === 'here') {
      this.#runHere();
      return;
    }
    if (place.kind === 'fenced') this.#refuse(new NoLeaderError(place.reason));
    // A group that was still being dialed keeps its place.
    else if (!this.#tryAsking(this.#asked.pop() ?? place.group))
      this.#endRound(
        () => new DatabaseMovingError(place.kind === 'waiting' ? place.reason : undefined),
      );
  }

  #runHere(): void {
    const { handler } = this.#method;
    const attempt = new LocalAttempt(
      this.#call,
      { timeoutMs: this.#timeoutMs(), writeId: this.#write?.id },
      this,
    );
    this.#attempt = attempt;
    this.#asked.length = 0;
    if (handler.kind === 'single') handler.handle(attempt, this.#request ?? Buffer.of());
    else {
      const requests = handler.open(attempt);
      if (this.#attempt === attempt) this.#replayTo(requests);
    }
  }

  /** Returns false if there is no such group, or it must wait for the next round. */
  #tryAsking(group: Group | undefined): boolean {
    const asked = this.#asked;
    if (
      group === undefined ||
      asked.length >= hopsMax ||
      asked.some(({ number }) => number === group.number)
    )
      return false;
    asked.push(group);
    if (!this.#mayContinue()) return true;
    const { line, outage } = this.#deps.lines.pick(group);
    const error = (): KvorumError =>
      new NoLeaderError(`group ${group.name} is unavailable: ${outage ?? 'no response in time'}`);
    if (outage !== undefined && !this.#tryStalling()) this.#refuse(error());
    else if (line !== undefined) this.#runAt(line);
    else if (outage === undefined) this.#pause(error);
    else this.onUnavailable(outage, false);
    return true;
  }

  #runAt(line: Line): void {
    const { isWrite, repetitionOf, feature } = this.#method;
    if (feature !== undefined && feature.version > line.latestVersion) {
      this.#refuse(UpgradeRequiredError.olderRelease(feature, String(this.#asked.at(-1)?.name)));
      return;
    }
    if (isWrite) this.#write ??= new RoutedWrite(this.#request && repetitionOf?.(this.#request));
    const write = this.#write;
    if (write?.needsSession === true) this.#sendInSession(line, write);
    else this.#send(line);
  }

  #sendInSession(line: Line, write: RoutedWrite): void {
    const session = line.sessions.find(this.#database);
    if (session === undefined) {
      this.#refuse(new OverloadedError('too many writes are waiting for another group'));
      return;
    }
    write.join(session, { onOpen: () => this.#send(line), failures: this });
    if (session.isOpen) this.#send(line);
    else {
      const waitMs = this.#leftOf(this.#allowedMs - marginOf(this.#allowedMs));
      this.#timer = this.#deps.clock.after(waitMs, () => this.#refuse(this.#silenceError()));
    }
  }

  #send(line: Line): void {
    const { clock, lines } = this.#deps;
    const { path, handler, isWrite, isLongLived } = this.#method;
    const { head, remoteAddress } = this.#call;
    if (
      !lines.unsent.hasRoom(
        this.#database,
        frameCostBytes + (this.#request?.length ?? 0),
        this.#user,
      )
    ) {
      this.#refuse(new OverloadedError('too many requests are waiting to be sent to other groups'));
      return;
    }
    const open = {
      path,
      database: this.#database,
      user: this.#user,
      authorization: head.authorization,
      choice: head.database,
      clientAddress: remoteAddress,
      timeoutMs: this.#timeoutMs(),
      writeId: this.#write?.id,
    };
    const data = handler.kind === 'single' ? this.#request : undefined;
    const mayLeave = (): boolean =>
      this.#write?.isRepeatable ?? (isLongLived || !this.#hasResponded);
    const attempt = new RemoteAttempt(
      line,
      { open, data, isWrite, mayLeave, client: this.#call },
      this,
    );
    this.#attempt = attempt;
    this.#timer?.cancel();
    this.#timer = clock.after(this.#leftOf(this.#allowedMs) + (isWrite ? 0 : readGraceMs), () => {
      const error = isWrite ? new DeadlineExceededError('unknown') : this.#silenceError();
      this.#deps.onRefusal(error);
      this.#abort(error);
    });
    if (handler.kind === 'stream') this.#replayTo(attempt);
  }

  #silenceError(): KvorumError {
    return new NoLeaderError(`group ${this.#asked.at(-1)?.name} did not respond in time`);
  }

  #replayTo(requests: RequestSink): void {
    this.#requests = requests;
    if (this.#request !== undefined) void requests.onMessage(this.#request);
    if (this.#isHalfClosed) requests.onEnd();
  }

  /** Returns true if another may follow. Otherwise only the client knows where to resume. */
  #endAttempt(): boolean {
    this.#timer?.cancel();
    this.#attempt = undefined;
    this.#requests = undefined;
    this.#write?.endAttempt();
    if (this.#hasResponded && this.#method.isResumable === true) {
      this.#hasResponded = false;
      this.#startedAt = this.#deps.clock.monotonic();
      this.#asked = this.#asked.slice(-1);
    }
    return !this.#hasResponded;
  }

  #endRound(error: () => KvorumError): void {
    // A program may start while its database waits for a restore.
    const isOpening =
      this.#request !== undefined && this.#method.isOpening?.(this.#request) === true;
    if (
      isOpening &&
      this.#deps.routing.wasGivenForRestore(this.#database) &&
      this.tryRespond(new Uint8Array())
    )
      return;
    this.#asked.length = 0;
    this.#pause(error);
  }

  /** Fails with `error` instead if the call may not wait. */
  #pause(error: () => KvorumError): void {
    if (!this.#mayContinue()) return;
    const { clock, paused } = this.#deps;
    const now = clock.monotonic();
    const waitMsMax = this.#write?.mayBeApplied === true ? undefined : this.#method.waitMsMax;
    const waitMs = Math.min(this.#allowedMs, waitMsMax ?? Infinity);
    const neededMs = this.#backoff.ms + marginOf(waitMs);
    const isLong = now - (this.#waitsSince ??= now) >= limits.electionHoldMs;
    if (this.#leftOf(waitMs) <= neededMs || (isLong && !this.#tryStalling())) {
      this.#refuse(error());
      return;
    }
    paused.add(this);
    this.#timer = clock.after(this.#backoff.next(), () => this.resume());
  }

  /** Ends the call if the client has left or the node is stopping. */
  #mayContinue(): boolean {
    if (this.#call.isCancelled || this.#deps.isStopping(this.#method))
      this.#abort(new StoppingError());
    if (!this.#hasEnded) this.#deps.open.add(this);
    return !this.#hasEnded;
  }

  #tryStalling(): boolean {
    if (this.#leaveStalled !== undefined) return true;
    const { stalled } = this.#deps;
    const [database, user] = [this.#database, this.#user];
    const weight = 1 + Math.floor((this.#request?.length ?? 0) / stalledUnitBytes);
    if (!stalled.hasRoom(database, weight, user)) return false;
    stalled.add(database, weight, user);
    this.#leaveStalled = () => stalled.add(database, -weight, user);
    return true;
  }

  /** The time until the first response. */
  get #allowedMs(): number {
    return Math.min(this.#call.timeoutMs ?? limits.defaultDeadlineMs, limits.deadlineMsMax);
  }

  #timeoutMs(): number | undefined {
    const totalMs = this.#method.isLongLived ? this.#call.timeoutMs : this.#allowedMs;
    return totalMs === undefined ? undefined : this.#leftOf(totalMs);
  }

  #leftOf(totalMs: number): number {
    return Math.max(0, Math.round(this.#startedAt + totalMs - this.#deps.clock.monotonic()));
  }

  #refuse(error: KvorumError): void {
    this.#deps.onRefusal(error);
    this.#conclude(failureOf(error));
  }

  #abort(error: KvorumError): void {
    const { isCancelled, isLost = false } = this.#call;
    if (this.#attempt instanceof RemoteAttempt) this.#attempt.cancel(isLost || !isCancelled);
    this.#conclude(failureOf(error));
  }

  #conclude(failure: CallFailure): void {
    this.#finish();
    this.#call.fail(this.#write?.conclude(failure) ?? failure);
  }

  #stopWaiting(): void {
    this.#timer?.cancel();
    this.#resumeReading?.();
    this.#leaveStalled?.();
    this.#leaveStalled = undefined;
    this.#waitsSince = undefined;
    this.#unavailableSince = undefined;
    this.#backoff.reset();
    if (this.#method.isResumable !== true) this.#request = undefined;
  }

  #finish(): void {
    this.#hasEnded = true;
    this.#write?.release(false);
    this.#stopWaiting();
    this.#deps.open.delete(this);
    this.#deps.paused.delete(this);
  }
}

/** The time that an attempt needs at least. One that runs out of time would turn a known outcome into an unknown one. */
function marginOf(totalMs: number): number {
  return Math.min(2 * limits.deadlineMarginMs, totalMs / 5);
}
