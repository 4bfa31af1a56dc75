/** Every server serves every row of the table of methods in the same way. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  adminMethods,
  backupMethods,
  indexMethods,
  kvMethods,
  queueMethods,
  signingKeyMethods,
  UnauthenticatedError,
} from '../../../api/index.ts';
import { grpcCodes } from '../../../base/error-codes.ts';
import {
  CatalogService,
  InProcessServer,
  KvorumServer,
  QueueService,
  RequestMeter,
} from '../../../rpc/index.ts';
import { defaultAccess } from '../../../service/index.ts';
import { CATALOG_CLUSTER as clusterId } from '../../support/rpc/catalog-fixture.ts';
import { systemClock as clock } from '../../support/rpc/peer-nodes.ts';
import { framed, RawClient } from '../../support/rpc/raw-client.ts';
import { FakeGateway } from './fake-gateway.ts';

const methods = Object.values({
  ...kvMethods,
  ...queueMethods,
  ...indexMethods,
  ...signingKeyMethods,
  ...adminMethods,
  ...backupMethods,
});
const malformed = Buffer.of(0x0f);
/** No request of these tests may reach a port. */
const unused = {} as never;

describe.each(['own', 'library', 'in-process'] as const)('the %s server', (kind) => {
  const requests = new RequestMeter(clock);
  const deps = { gateway: new FakeGateway(), clock, requests };
  let isAuthorized = false;
  let server: KvorumServer;

  const admit = () => {
    if (!isAuthorized) throw new UnauthenticatedError('no token');
    return defaultAccess;
  };

  beforeAll(async () => {
    server = await KvorumServer.open(
      { address: '127.0.0.1:0', drainMs: 0, grpcServer: kind === 'library' ? kind : 'own' },
      {
        ...deps,
        guard: { authorize: admit, admit, isAuthenticated: () => true },
        queues: new QueueService({
          ...deps,
          hub: unused,
          slots: () => ({ of: () => 0, replacedAt: () => 0 }),
        } as never),
        catalog: new CatalogService({ ...deps, clusterId, random: unused, catalog: unused }),
        watch: unused,
        lists: unused,
        changes: unused,
        groups: unused,
        openBackup: unused,
        continuousBackup: unused,
        compaction: unused,
        scrub: unused,
        nameOfDatabase: () => undefined,
        onBug: (error) => expect.unreachable(String(error)),
      },
    );
  });
  afterAll(async () => await server.stop());

  async function statusOf(path: string): Promise<number | undefined> {
    if (kind !== 'in-process') {
      using client = new RawClient(server.port);
      return (await client.call(path, framed(malformed))).status;
    }
    const connection = new InProcessServer({ clock, handlers: server.services.handlers }).connect();
    return await new Promise((resolve) => {
      connection
        .stream(path, {
          onMessage: () => undefined,
          onEnd: (end) => resolve(end.kind === 'responded' ? end.code : undefined),
        })
        .end(malformed);
    });
  }

  test.each(methods.filter((method) => method.access !== 'none'))(
    'authorizes, then decodes, and counts $path',
    async ({ path, metric }) => {
      const { errors } = requests.operations[metric];
      errors.clear();
      isAuthorized = false;
      expect(await statusOf(path)).toBe(grpcCodes.UNAUTHENTICATED);
      isAuthorized = true;
      expect(await statusOf(path)).toBe(grpcCodes.INVALID_ARGUMENT);
      expect(Object.fromEntries(errors)).toEqual({ UNAUTHENTICATED: 1, INVALID_REQUEST: 1 });
    },
  );
});
