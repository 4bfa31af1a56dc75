/** The dimensions of the matrix. A round is one event, which every client observes on every route at once. */

export const guarantees = [
  'write',
  'duplicate',
  'read',
  'sequence',
  'chain',
  'transaction',
  'report',
  'turn',
  'mistake',
  'late start',
  'job',
  'ordered job',
  'stream',
  'transfer',
  'signed token',
  'renewal',
  'live list',
] as const;
export const clients = ['main', 'web', 'JSON', 'Deno'] as const;
export const routes = ['leader', 'follower', 'replica', 'relay', 'nginx', 'slow link'] as const;
export const events = ['kill', 'freeze', 'restart', 'move'] as const;

export type Guarantee = (typeof guarantees)[number];
type Client = (typeof clients)[number];
export type Route = (typeof routes)[number];
export type Role = 'leader' | 'follower' | 'spare follower' | 'replica' | 'relay' | 'spare relay';

/** The nodes of each route, in the order in which a client lists them. No event hits a spare. */
export const nodesOf: Readonly<Record<Route, readonly Role[]>> = {
  leader: ['leader', 'spare follower'],
  follower: ['follower', 'spare follower'],
  replica: ['replica', 'spare follower'],
  relay: ['relay', 'spare relay'],
  nginx: ['leader', 'follower', 'spare follower'],
  'slow link': ['follower', 'spare follower'],
};

export type Cell = { readonly name: string; readonly client: Client; readonly route: Route };

export const cells: readonly Cell[] = clients.flatMap((client) =>
  routes.map((route) => ({ name: `${client}/${route.replace(' ', '-')}`, client, route })),
);

export type Round = {
  readonly name: string;
  readonly event: (typeof events)[number];
  readonly victims: readonly Role[];
};

export const rounds = events.flatMap((event): Round[] =>
  event === 'move'
    ? [{ name: 'move the database', event, victims: [] }]
    : [
        { name: `${event} the leader`, event, victims: ['leader'] },
        { name: `${event} other nodes`, event, victims: ['follower', 'replica', 'relay'] },
      ],
);

export function isHit(route: Route, { victims }: Round): boolean {
  return nodesOf[route].some((role) => victims.includes(role));
}

/** In a page, the web client's streams share a connection. Each route and each event runs with and without that. */
export function isInPage(route: Route, { event }: Round): boolean {
  return (routes.indexOf(route) + events.indexOf(event)) % 2 === 0;
}
