/** Counts what the idioms cost. */
import { runCounting } from './bundles.ts';

export type ClientName = 'main' | 'web';

export type Cost = {
  readonly roundTrips: number;
  /** Includes the entries that open sessions and settle messages. */
  readonly entries: number;
  /** The characters of the client's code that ran, each as often as it ran. A loop inside a built-in function is not seen. */
  readonly work: number;
};

/** The cost of an idiom, and its cost at a tenth of the size. */
export type Costs = { readonly full: Cost; readonly tenth: Cost };
/** By the idiom's name. A string is the error of an idiom that failed. */
export type CostsByIdiom = Record<string, Record<ClientName, Costs | string>>;
/** Throws if the idiom failed. */
export type CostsOf = (idiom: string, client: ClientName) => Costs;

export async function countCosts(): Promise<CostsOf> {
  const all = await runCounting<CostsByIdiom>('count-main.ts');
  return (idiom, client) => {
    const costs = all[idiom]?.[client] ?? 'it did not run';
    if (typeof costs === 'string') throw new Error(`${idiom}: ${costs}`);
    return costs;
  };
}
