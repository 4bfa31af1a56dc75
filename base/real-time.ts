/**
 * Time that a test runner's fakes do not affect, whether they are installed before or after this module loads. A call
 * that waited for a fake timer would neither complete nor time out. It imports nothing, for the web client's sake.
 */
import { toObject } from './realms.ts';

type Handle = { ref(): unknown; unref(): unknown };

type Timers = {
  setTimeout(this: void, callback: () => void, delayMs: number): Handle;
  clearTimeout(this: void, timer: unknown): void;
};

type LocalStorage = {
  run<T>(store: object, callback: () => T): T;
  getStore(): object | undefined;
  disable(): void;
};

type BuiltIns = {
  async_hooks: { AsyncLocalStorage?: new () => LocalStorage };
  events: { setMaxListeners(count: number, signal: AbortSignal): void };
  net: { Socket: new () => { setTimeout(ms: number, callback: () => void): unknown } };
  perf_hooks: { performance: { now(): number } };
  timers: Timers;
  vm: {
    runInNewContext(source: 'Date.now'): () => number;
    runInThisContext(source: 'globalThis'): object;
  };
};

const runtime: {
  process?: { getBuiltinModule?<Name extends keyof BuiltIns>(name: Name): BuiltIns[Name] };
} = toObject(globalThis);

/** Returns a module of Node.js, if the runtime has it. */
export function builtIn<Name extends keyof BuiltIns>(name: Name): BuiltIns[Name] | undefined {
  try {
    return runtime.process?.getBuiltinModule?.(name);
  } catch {
    // An imitation of `process`.
    return undefined;
  }
}

const settled = Promise.resolve();

/** Replaces `queueMicrotask`, which Jest fakes, and which makes an async resource for each task. */
export function microtask(task: () => void): void {
  void settled.then(task);
}

/** Recognizes the timer functions of Sinon and Vitest, and those of `node:test`. */
export function isFakeTimer(timer: { readonly name: string }): boolean {
  return 'clock' in timer || timer.name.startsWith('bound');
}

/** Returns the present functions of `node:timers`, or substitutes if they are fake already. */
export function realTimers({ setTimeout, clearTimeout }: Timers): Timers {
  const net = isFakeTimer(setTimeout) ? builtIn('net') : undefined;
  return net === undefined ? { setTimeout, clearTimeout } : substituteTimers(net);
}

/** The timeout of a socket that never connects is a real timer. An open port keeps the process alive meanwhile. */
function substituteTimers({ Socket }: BuiltIns['net']): Timers {
  return {
    setTimeout(callback, delayMs) {
      const socket = new Socket();
      let port = openPort(() => undefined);
      const onTimeout = (): void => {
        port.close();
        callback();
      };
      socket.setTimeout(Math.max(1, delayMs), onTimeout);
      return {
        unref: () => port.close(),
        ref: () => void (port = openPort(() => undefined)),
        stop: () => socket.setTimeout(0, onTimeout),
      };
    },
    clearTimeout(timer: Handle & { stop(): void }) {
      timer.unref();
      timer.stop();
    },
  };
}

/** Calls `callback` in a later turn of the event loop, without a timer. */
export function afterMessage(callback: () => void): void {
  const port = openPort(() => {
    port.close();
    callback();
  });
  port.postMessage(0, []);
}

function openPort(onMessage: () => void): InstanceType<typeof MessageChannel>['port2'] {
  const { port1, port2 } = new MessageChannel();
  port1.addEventListener('message', onMessage);
  port1.start();
  return port2;
}

/** Fakes replace the global `performance`, or hide the method of its prototype. */
export function realMonotonic(performance: { now(): number }): () => number {
  const inherited: { now?(): number } = toObject(Object.getPrototypeOf(performance));
  return () => inherited.now?.call(performance) ?? performance.now();
}

let checked: { readonly now: unknown; readonly isFake: boolean } | undefined;

export function isDateFake(): boolean {
  const { now } = Date;
  if (checked?.now !== now) {
    const source = Function.prototype.toString.call(now);
    checked = { now, isFake: !/^function now\(\) \{\s*\[native code]/.test(source) };
  }
  return checked.isFake;
}

/** Returns the runtime's own `Date.now`. A new context has one that nobody has replaced. */
export function realWall(): () => number {
  return (isDateFake() ? builtIn('vm')?.runInNewContext('Date.now') : undefined) ?? Date.now;
}
