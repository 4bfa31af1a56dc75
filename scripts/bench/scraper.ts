/** Scrapes every node of a Kvorum cluster once a second, as Prometheus would. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { Agent, get } from 'node:http';

const intervalMs = 1000;

export class Scraper {
  /** For each node's `kvorum start`. */
  readonly flags: readonly string[];
  readonly #token = randomBytes(32).toString('base64url');
  readonly #agent = new Agent({ keepAlive: true });
  #timer: NodeJS.Timeout | undefined;
  #scrapes = 0;
  #failures = 0;

  constructor(tokenFile: string) {
    writeFileSync(tokenFile, this.#token);
    this.flags = [`--metrics-token-file=${tokenFile}`];
  }

  start(httpUrls: readonly string[]): void {
    this.#timer = setInterval(() => {
      for (const url of httpUrls) this.#scrape(url);
    }, intervalMs);
  }

  /** Returns a line for the report. */
  stop(): string {
    clearInterval(this.#timer);
    this.#agent.destroy();
    return `${this.#scrapes} scrapes of /metrics, ${this.#failures} of which failed`;
  }

  #scrape(url: string): void {
    const headers = { authorization: `Bearer ${this.#token}` };
    this.#scrapes += 1;
    get(`${url}/metrics`, { agent: this.#agent, headers }, (response) => {
      if (response.resume().statusCode !== 200) this.#failures += 1;
    }).on('error', () => (this.#failures += 1));
  }
}
