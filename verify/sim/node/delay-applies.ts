import { pause } from '../../../base/clock.ts';
import { KvStateMachine } from '../../../storage/index.ts';
import type { Host } from '../world/host.ts';

/** Makes `machine` full for the host's `applyMs` after each entry. */
export function delayApplies(machine: KvStateMachine, host: Host): void {
  const apply = machine.apply.bind(machine);
  const whenDrained = machine.whenDrained.bind(machine);
  let resting: Promise<void> | undefined;
  machine.apply = (entries, shouldContinue, mayDefer) => {
    if (host.applyMs === 0) return apply(entries, shouldContinue, mayDefer);
    resting = pause(host.clock, host.applyMs).then(() => (resting = undefined));
    return apply(entries, () => false, mayDefer);
  };
  machine.whenDrained = async () => await (resting ?? whenDrained());
  Object.defineProperty(machine, 'isFull', {
    get: () => resting !== undefined || Reflect.get(KvStateMachine.prototype, 'isFull', machine),
  });
}
