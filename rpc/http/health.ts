/** The health probes `GET /livez`, `/readyz` and `/readyz/eventual`. */
import type { NodeHealth } from '../../api/index.ts';
import { lineResponse } from './http-port.ts';
import type { HttpAdmission, HttpHead } from './http-port.ts';

export type ProbedHealth = Pick<NodeHealth, 'unready' | 'servesEventual' | 'isLive'>;

/** By path. Each returns true if it passes. */
const probes = new Map<string, (health: ProbedHealth) => boolean>([
  ['/livez', ({ isLive }) => isLive],
  ['/readyz', ({ unready }) => unready === undefined],
  ['/readyz/eventual', ({ servesEventual }) => servesEventual],
]);

/** Responds to probes at admission, so no quota can block them. Other requests go to `admit`. */
export function withHealth(
  admit: (head: HttpHead) => HttpAdmission,
  health: () => ProbedHealth,
): (head: HttpHead) => HttpAdmission {
  return (head) => {
    const isGet = head.method === 'GET' || head.method === 'HEAD';
    const passes = isGet ? probes.get(head.path) : undefined;
    if (passes === undefined) return admit(head);
    const found = health();
    return passes(found) ? lineResponse(200, 'ok') : lineResponse(503, found.unready?.reason ?? '');
  };
}
