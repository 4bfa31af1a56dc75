/** The gRPC port in a client thread. */
import type { Clock } from '../../../base/clock.ts';
import type { Party } from '../../../base/fair-share.ts';
import { GrpcServer } from '../../../net/index.ts';
import type { CallHead, ConnectionGate, LoadLedger } from '../../../net/index.ts';
import { isAdministration } from '../../grpc/administration.ts';
import { overloadError } from '../../grpc/overload.ts';
import { unknownMethod } from '../../grpc/unimplemented.ts';
import { PortQuotas } from '../port-quotas.ts';
import type { CallAdmission, LinkToMain, PortSetup } from '../protocol.ts';
import { Admissions } from './admissions.ts';
import { failureOf, keyOf, onlyHead, type PassedCalls } from './passed-calls.ts';

export type PortDeps = {
  readonly link: LinkToMain;
  readonly calls: PassedCalls;
  readonly clock: Clock;
  readonly gate: ConnectionGate;
  readonly ledger: LoadLedger;
};

export async function openGrpcPort(
  { address, tls, methods, ...setup }: PortSetup,
  { link, calls, clock, gate, ledger }: PortDeps,
): Promise<GrpcServer> {
  // The main thread applies that limit, because a handler must learn at once that its response does not fit.
  const bounds = { ...setup.bounds, responseBytesMax: Infinity };
  const quotas = new PortQuotas(bounds, ledger);
  const admissions = new Admissions<CallAdmission>(clock, { owner: undefined });
  const asking = (head: CallHead) => (): Promise<CallAdmission> =>
    link.ask('admitCall', onlyHead(head));
  const ownerOf = (head: CallHead): Party | undefined => admissions.of(head, asking(head))?.owner;
  const setOwner = (head: CallHead, owner: Party): void =>
    admissions.set(head, keyOf(head), { adminOwner: admissions.of(head)?.adminOwner, owner });
  return await GrpcServer.open(
    { address, tls, bounds },
    {
      handlers: calls.handlersOf(methods, { kind: 'grpc', quotas, ownerOf, setOwner }),
      clock,
      gate,
      ledger,
      refuseUnhandled: unknownMethod,
      refusal: (message, isShare) => {
        const error = overloadError(message, isShare);
        link.send({ kind: 'rejected', code: error.code });
        return failureOf(error);
      },
      auth: {
        unauthenticated: quotas.unauthenticated,
        prepare: (head) => admissions.prepare(head, keyOf(head), asking(head)),
        isAuthenticated: (head) => ownerOf(head) !== undefined,
        ownerOf: (head, path) =>
          (isAdministration(path) ? admissions.of(head)?.adminOwner : undefined) ??
          ownerOf(head) ?? { database: 0, user: undefined },
        findRefusal: (head) => admissions.of(head)?.refusal,
        awaitRefusal: async (head) => await link.ask('awaitRefusal', onlyHead(head)),
      },
    },
  );
}
