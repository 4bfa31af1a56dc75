/** A preload that puts `kvorum/deno-kv` in the place of Deno's API, so that the programs for Deno run through it. */
import * as api from '../../../../client/deno-kv.ts';

// Outside Deno, this defines the global, with `args` and `env`.
if (typeof Deno === 'undefined') await import('../../../../client/preload.ts');
// In Deno, these members are getters without setters.
for (const [name, value] of Object.entries(api)) Object.defineProperty(Deno, name, { value });
