/** The outside of examples/guestbook: its visitors, and the server to which its cron job reports. */
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setInterval } from 'node:timers/promises';
import { pick, seededRandom } from '../seeded-random.ts';
import { waitFor } from '../wait-for.ts';

/** Sets the rate of each visitor. More notes would only make the imports and the job slower. */
const noteIntervalMs = 50;

export type Note = { readonly id: string; readonly name: string; readonly text: string };

/** Returns the session's cookie. */
export async function signIn(url: string, name: string): Promise<string> {
  const response = await fetch(`${url}/sign-in/${name}`, { method: 'POST' });
  return response.headers.get('set-cookie')?.split(';')[0] ?? '';
}

export async function addNote(url: string, cookie: string, text: string): Promise<Note> {
  const response = await fetch(`${url}/notes`, { method: 'POST', headers: { cookie }, body: text });
  if (!response.ok) throw new Error(`${response.status}: ${await response.text()}`);
  return (await response.json()) as Note;
}

export async function getJson<T>(url: string): Promise<T> {
  return (await (await fetch(url)).json()) as T;
}

/** Adds a note through `writer`, and resolves once a watch that `watcher` opened earlier has reported it. */
export async function addWatchedNote(
  writer: string,
  watcher: string,
  cookie: string,
): Promise<Note> {
  const { body } = await fetch(`${watcher}/latest`);
  let [events, note]: [string, Note | undefined] = ['', undefined];
  for await (const chunk of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    events += chunk;
    note ??= await addNote(writer, cookie, 'watched');
    if (events.includes(note.id)) return note;
  }
  throw new Error(`the watch ended after: ${events}`);
}

/** Visitors who keep writing notes, each to a random instance. */
export class Visitors {
  readonly acknowledged: Note[] = [];
  /** The failures of requests, except those to an instance that was taken out of `urls`. */
  readonly failures: string[] = [];
  /** While this is empty, the visitors wait. */
  urls: readonly string[] = [];
  readonly #random = seededRandom(1);
  #visits: Promise<void>[] = [];
  #isStopped = false;

  start(url: string, cookies: readonly string[]): void {
    this.urls = [url];
    this.#visits = cookies.map((cookie) => this.#visit(cookie));
  }

  async waitForMore(count: number): Promise<void> {
    const goal = this.acknowledged.length + count;
    await waitFor(`${count} more notes`, () => this.acknowledged.length >= goal);
  }

  /** Returns the ids of the acknowledged notes that `stored` lacks, or has with other contents. */
  missingFrom(stored: readonly Note[]): string[] {
    const texts = new Set(stored.map((note) => JSON.stringify(note)));
    return this.acknowledged.filter((note) => !texts.has(JSON.stringify(note))).map(({ id }) => id);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#visits);
  }

  async #visit(cookie: string): Promise<void> {
    let number = 0;
    for await (const _ of setInterval(noteIntervalMs)) {
      if (this.#isStopped) return;
      if (this.urls.length === 0) continue;
      const url = pick(this.#random, this.urls);
      try {
        this.acknowledged.push(await addNote(url, cookie, `note ${number++}`));
      } catch (error) {
        if (this.urls.includes(url)) return void this.failures.push(`${url}: ${String(error)}`);
      }
    }
  }
}

/**
 * Receives the cron job's reports at `${url}/INSTANCE`. A run lasts until its report has a response, so this server
 * decides how long a run takes, and sees two runs that overlap.
 */
export class Reports {
  url = '';
  /** The instance of each run. */
  readonly runs: string[] = [];
  readonly overlaps: string[] = [];
  readonly #held = new Map<ServerResponse, string>();
  #isHolding = false;
  readonly #server = createServer((request, response) => {
    const instance = request.url?.slice(1) ?? '';
    this.runs.push(instance);
    for (const other of this.#held.values()) this.overlaps.push(`${other} and ${instance}`);
    if (this.#isHolding) this.#held.set(response, instance);
    else response.end();
  });

  static async start(): Promise<Reports> {
    const reports = new Reports();
    await once(reports.#server.listen(0, '127.0.0.1'), 'listening');
    reports.url = `http://127.0.0.1:${(reports.#server.address() as AddressInfo).port}`;
    return reports;
  }

  /** An instance restores its schedule every minute. So on a slow machine, a tick may take a minute again. */
  async waitForMore(count: number): Promise<void> {
    const goal = this.runs.length + count;
    await waitFor(`${count} more runs`, () => this.runs.length >= goal, (count + 1) * 60_000);
  }

  /** Resolves to the instance of the next run. That run, and every later one, lasts until `release`. */
  async hold(): Promise<string> {
    this.#isHolding = true;
    await this.waitForMore(1);
    return this.runs.at(-1) ?? '';
  }

  release(): void {
    this.#isHolding = false;
    for (const response of this.#held.keys()) response.end();
    this.#held.clear();
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }
}
