/** The console of `up`. Nothing that goes wrong with it stops the cluster. */
import type { Clock } from '../../base/clock.ts';
import { reasonOf } from '../../base/errors.ts';
import type { Controls } from '../../tools/console/index.ts';
import type { Printer } from './printer.ts';

const callTimeoutMs = 5000;

export type UpConsoleOptions = {
  readonly port: number;
  readonly secret: string | undefined;
  readonly endpoints: readonly string[];
  readonly token: string;
  readonly version: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
};

export type UpConsole = { readonly url: string; readonly loginUrl: string; close(): Promise<void> };

/** Takes a free port if the chosen one is in use. Warns and returns undefined if it cannot start at all. */
export async function openUpConsole(
  { port, secret, endpoints, token, version, environment }: UpConsoleOptions,
  deps: { readonly controls: Controls; readonly printer: Printer; readonly clock: Clock },
): Promise<UpConsole | undefined> {
  const { printer, clock } = deps;
  // The terminal is told what the buttons do.
  const controls: Controls = {
    state: () => deps.controls.state(),
    act: async (action) => {
      const result = await deps.controls.act(action);
      if ('done' in result) printer.print(`console: ${result.done}`);
      return result;
    },
  };
  try {
    // Imported here, so that it loads while the nodes start.
    const { connectToCluster, startConsole } = await import('../../tools/console/index.ts');
    const backend = connectToCluster(
      { endpoints, token, timeoutMs: callTimeoutMs, backups: { environment } },
      clock,
    );
    const listen = { host: '127.0.0.1', port, isPortOptional: true, secret, version };
    const running = await startConsole({ ...backend, controls }, listen);
    const close = async (): Promise<void> => {
      await running.close();
      backend.close();
    };
    return { ...running, close };
  } catch (error) {
    printer.warn(`warning: the console cannot start: ${reasonOf(error)}`);
    return undefined;
  }
}
