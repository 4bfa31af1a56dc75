/** The services for clients as handlers by path. Every server takes its handlers from here. */
import type {
  ChangesPort,
  CompactionPort,
  ContinuousBackupPort,
  ListsPort,
  ScrubPort,
  WatchPort,
  ClusterCatalog,
} from '../../service/index.ts';
import { AdminService, type AdminServiceDeps, jobHandler } from './admin/admin-service.ts';
import { BackupService, type OpenBackup } from './admin/backup-service.ts';
import { BlobService } from './blob-service.ts';
import type { CatalogService } from './admin/catalog-service.ts';
import { ChangesService } from './changes-service.ts';
import { ContinuousBackupService } from './admin/continuous-backup-service.ts';
import type { MethodHandler } from '../../net/index.ts';
import { ImportRecordService } from './import-record-service.ts';
import { IndexService } from './index-service.ts';
import { jsonRoutesOf } from './json/routes.ts';
import { KvService } from './kv-service.ts';
import { PipelineService } from './pipeline-service.ts';
import { probe } from './probe-service.ts';
import type { QueueService } from './queue-service.ts';
import { ScheduleService } from './schedule-service.ts';
import { WatchListService } from './watch-list-service.ts';
import { WatchService } from './watch-service.ts';
import { CallWrapper, type CallWrapperDeps } from './call-wrapper.ts';
import { routesOf, type Complete } from './routes.ts';
import { GroupService } from './admin/group-service.ts';
import { Slicer } from '../json/slicer.ts';
import { relayedHandler } from '../relay/grpc-methods.ts';
import type { Relay } from '../relay/relay.ts';
import { TrafficService, type TrafficServiceDeps } from '../traffic/traffic-service.ts';
import type { KeptBackups } from '../../storage/backup/index.ts';

/** The embedded database omits the optional ports, and does not serve their methods. */
export type ClientServicesDeps = AdminServiceDeps &
  CallWrapperDeps & {
    readonly watch: WatchPort;
    readonly lists: ListsPort;
    readonly changes: ChangesPort;
    readonly queues: QueueService;
    readonly catalog?: CatalogService;
    readonly groups?: ClusterCatalog;
    readonly relay?: Relay;
    readonly openBackup?: OpenBackup;
    readonly keptBackups?: KeptBackups | undefined;
    readonly continuousBackup?: ContinuousBackupPort;
    readonly compaction?: CompactionPort;
    readonly scrub?: ScrubPort;
    readonly nameOfDatabase?: TrafficServiceDeps['nameOfDatabase'];
  };

export class ClientServices {
  /** By path. `KV.Pipeline` is served by `pipelines`. */
  readonly handlers = new Map<string, MethodHandler>();
  readonly pipelines: PipelineService;
  readonly calls: CallWrapper;
  /** Shared by the JSON services and the JSON API. */
  readonly jsonSlicer: Slicer;

  constructor(deps: ClientServicesDeps) {
    const { gateway, openBackup, continuousBackup, compaction, scrub } = deps;
    const { requests, nameOfDatabase } = deps;
    const services = [
      new KvService({ ...deps, clock: deps.callerClock ?? deps.clock }),
      new BlobService(deps),
      new WatchService(deps),
      new WatchListService(deps),
      new ChangesService(deps),
      { probe: probe.bind(undefined, gateway) },
      deps.queues,
      new ScheduleService(deps),
      new IndexService(deps),
      new ImportRecordService(deps),
      new AdminService(deps),
      deps.catalog,
      deps.catalog?.signingKeys,
      deps.catalog?.issuers,
      deps.catalog && deps.groups && new GroupService(deps.groups, deps.catalog),
      openBackup && new BackupService({ ...deps, openBackup }),
      continuousBackup && new ContinuousBackupService(continuousBackup, deps.groups),
      compaction && { compact: jobHandler(compaction) },
      scrub && { scrub: jobHandler(scrub) },
      requests && nameOfDatabase && new TrafficService({ ...deps, requests, nameOfDatabase }),
    ] as const;
    const routes = routesOf(services satisfies Complete<typeof services>);
    this.calls = new CallWrapper(deps);
    this.jsonSlicer = new Slicer(deps.clock);
    this.pipelines = new PipelineService(deps, this.calls, routes);
    const relaying = deps.relay && { relay: deps.relay, calls: this.calls, clock: deps.clock };
    for (const [path, route] of [...routes, ...jsonRoutesOf(routes, deps.clock, this.jsonSlicer)])
      this.handlers.set(
        path,
        relaying ? relayedHandler(path, route, relaying) : this.calls.wrap(route),
      );
  }
}
