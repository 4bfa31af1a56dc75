/** The few places where a part of a node calls a part that starts after it. */
import { invariant } from '../../base/invariant.ts';
import type { RaftNode } from '../../raft/index.ts';
import type { Relay } from '../../rpc/index.ts';
import type { Groups, RequestGateway } from '../../service/index.ts';
import type { NodeStatus } from '../../api/index.ts';
import type { Applied } from '../../storage/index.ts';
import type { DiskCare } from '../disk/disk-care.ts';
import type { HealthMonitor } from '../health/monitor.ts';
import type { LeaderJobs } from '../leader-jobs.ts';
import type { Replica } from '../replica/wiring.ts';

export class Late<Part> {
  #started: { readonly part: Part } | undefined;

  get part(): Part {
    invariant(this.#started !== undefined, 'a part is used only after it has started');
    return this.#started.part;
  }

  set(part: Part): Part {
    this.#started = { part };
    return part;
  }
}

/** All are set in the turn in which Raft starts, so timers and I/O find them. */
export class LateParts {
  readonly gateway = new Late<RequestGateway>();
  readonly node = new Late<RaftNode<Applied>>();
  readonly leaderJobs = new Late<LeaderJobs>();
  readonly replica = new Late<Replica | undefined>();
  readonly diskCare = new Late<DiskCare>();
  readonly health = new Late<HealthMonitor>();
  readonly groups = new Late<Groups>();
  readonly relay = new Late<Relay>();
  readonly status = new Late<() => NodeStatus>();
}
