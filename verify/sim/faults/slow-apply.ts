/** A node that stores the log in time, but applies it late (K-12). Only runs with `hasSlowApply` have the fault. */
import { later, logUniform, victim } from './fault.ts';
import type { FaultKind } from './fault.ts';

export const slowApply: FaultKind = {
  name: 'slow-apply',
  weight: 12,
  inject: (context) => {
    const { random } = context;
    const host = victim(context);
    const forMs = logUniform(random, 4000, 30_000);
    host.applyMs = logUniform(random, 50, 1000);
    later(context, forMs, () => void (host.applyMs = 0));
    return `${host.name}, for ${forMs.toFixed(0)} ms: an entry takes ${host.applyMs.toFixed(0)} ms to apply`;
  },
};
