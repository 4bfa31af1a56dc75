/** Deno runs a preload in the main thread only, so a Worker is started from a module that imports the preload first. */
import * as buffer from 'node:buffer';
import type { DenoRuntime } from '../internal/deno-runtime.ts';

type WorkerOptions = {
  readonly type?: string;
  readonly deno?: { readonly permissions?: unknown };
};

type WorkerArgs = [specifier: unknown, options?: WorkerOptions | undefined];

declare let Worker: new (...args: WorkerArgs) => object;
declare const location: { readonly href: string } | undefined;

export function preloadInWorkers(runtime: DenoRuntime, entry: string): void {
  // In a bundle, `entry` is the whole program, which a Worker must not run again.
  if (import.meta.url === entry || !/\/preload\/workers\.[jt]s$/.test(import.meta.url)) return;
  importInWorkers(runtime, () => entry);
}

/** Makes each Worker import the URL that `entryOf` returns. `onOther` is called before one starts that cannot. */
export function importInWorkers(
  runtime: DenoRuntime,
  entryOf: () => string,
  onOther?: () => void,
): void {
  Worker = new Proxy(Worker, {
    construct(DenoWorker, args: WorkerArgs, newTarget: typeof Worker): object {
      const start = (given: WorkerArgs): object => Reflect.construct(DenoWorker, given, newTarget);
      const [specifier, options] = args;
      // With permissions of its own, a Worker might not be allowed to load the client.
      const isPlain = options?.type === 'module' && options.deno?.permissions === undefined;
      const source = isPlain ? mainModuleFor(runtime, entryOf(), specifier) : undefined;
      if (source === undefined) {
        onOther?.();
        return start(args);
      }
      const url = URL.createObjectURL(source);
      try {
        return start([url, options]);
      } finally {
        URL.revokeObjectURL(url);
      }
    },
  });
}

/** Returns undefined if the Worker must start as it is, because the preload would break it. */
function mainModuleFor(runtime: DenoRuntime, entry: string, specifier: unknown): Blob | undefined {
  const mayRead = (url: URL): boolean =>
    url.protocol !== 'file:' ||
    runtime.permissions.querySync({ name: 'read', path: url }).state === 'granted';
  const base = location?.href;
  if (!URL.canParse(String(specifier), base)) return undefined;
  const url = new URL(String(specifier), base);
  const preload = `import ${JSON.stringify(entry)};`;
  if (url.protocol === 'blob:') {
    // Inlined, because the program may revoke its URL before the Worker has imported it.
    const blob = 'resolveObjectURL' in buffer ? buffer.resolveObjectURL(url.href) : undefined;
    return blob && new Blob([preload, blob], { type: blob.type });
  }
  if (url.protocol === 'file:' && !(mayRead(url) && mayBeImported(runtime, url))) return undefined;
  const href = JSON.stringify(url.href);
  // Imports run before the module's own code, so the Worker's `location` is restored by one.
  const locate = `Object.defineProperty(globalThis, 'location', { value: new URL(${href}) });`;
  const located = `import "data:text/javascript,${encodeURIComponent(locate)}";`;
  return new Blob([located, preload, `import ${href};`], { type: 'text/javascript' });
}

/** An imported module is not the main module, which matters to one that asks. */
function mayBeImported(runtime: DenoRuntime, file: URL): boolean {
  try {
    return !runtime.readTextFileSync(file).includes('import.meta.main');
  } catch {
    // Deno reports the missing file.
    return false;
  }
}
