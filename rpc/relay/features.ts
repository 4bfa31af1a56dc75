/** Finds what a node of an older release would misread in a request, so that the entry node can name the cause (N-9). */
import { indexMethods, kvMethods, queueMethods, signingKeyMethods } from '../../api/index.ts';
import { versionFor, type Features } from '../../api/model/index.ts';
import { ignoreFailure } from '../../base/errors.ts';
import { Indexes } from '../../protos/gen/index_json.ts';
import { Consistency, MutationKind } from '../../protos/gen/kv.ts';
import { KV } from '../../protos/gen/kv_json.ts';
import { Queue } from '../../protos/gen/queue_json.ts';
import { hasDenoForms, parseTiming } from '../../storage/index.ts';
import { decodeRequest } from '../codec/messages.ts';
import type { Feature } from './ports.ts';

const names = {
  boundedIncrement: 'an increment with bounds',
  claimRules: 'a rule about claims',
  countChecks: 'a check of a count',
  denoCronForms: 'this cron expression',
  importRecords: 'an import record',
  issuers: 'an issuer',
  leadingParts: 'an index with leading parts',
  liveLists: 'a live list',
  orderedSchedules: 'a schedule with an ordering key',
  orderingKeys: 'an ordering key',
  predecessors: 'a predecessor of a commit',
  rangeChecks: 'a range check',
  selectiveIndexes: 'an index with depth or where',
  signingKeys: 'a signing key',
  validation: 'a validation of checks',
  views: 'a read in a view',
} as const;

type Named = Features<keyof typeof names>;
type FindFeatures = (request: Uint8Array, isJson: boolean) => Named;
type Decodable<Request> = Parameters<typeof decodeRequest<Request>>[0];

const { Atomic, AtomicOnce, Get, List, Validate, WatchList } = kvMethods;
const { CreateIndex } = indexMethods;
const { SetSchedule } = queueMethods;
const { SetIssuer } = signingKeyMethods;

/** Gives `find` the request, decoded from its binary or its JSON form. */
function decoding<Binary, Json>(
  method: Decodable<Binary>,
  { request }: Pick<Decodable<Json>, 'request'>,
  find: (request: Binary | Json) => Named,
): FindFeatures {
  return (bytes, isJson) =>
    find(isJson ? decodeRequest({ ...method, request }, bytes) : decodeRequest(method, bytes));
}

function inRead({ consistency }: { readonly consistency: Consistency | undefined }): Named {
  return [consistency === Consistency.CONSISTENCY_VIEW && 'views'];
}

const inValidation = decoding(Validate, KV.Validate, ({ checks }) => [
  'validation',
  checks.some(({ count }) => count !== undefined) && 'countChecks',
]);

const inCommit = decoding(Atomic, KV.Atomic, ({ checks, mutations, enqueues }) => [
  checks.some(({ after }) => after !== undefined) && 'predecessors',
  mutations.some(({ kind }) => kind === MutationKind.MUTATION_KIND_BOUNDED_INCREMENT) &&
    'boundedIncrement',
  checks.some(({ count }) => count !== undefined) && 'countChecks',
  checks.some(({ range }) => range !== undefined) && 'rangeChecks',
  enqueues.some(({ orderingKey }) => orderingKey !== '') && 'orderingKeys',
]);

const inIndex = decoding(CreateIndex, Indexes.CreateIndex, ({ selection }) => [
  selection !== undefined && 'selectiveIndexes',
  selection?.leading !== undefined && 'leadingParts',
]);

const inSchedule = decoding(SetSchedule, Queue.SetSchedule, ({ schedule }) => {
  const { cron = '', orderingKey = '' } = schedule ?? {};
  if (orderingKey !== '') return ['orderedSchedules'];
  const isValid = typeof parseTiming({ cron, timeZone: 'UTC' }) !== 'string';
  return [isValid && hasDenoForms(cron) && 'denoCronForms'];
});

const inIssuer: FindFeatures = (request) => [
  'issuers',
  decodeRequest(SetIssuer, request).rules !== undefined && 'claimRules',
];

/** By the path of the method's binary form. */
const finders = new Map<string, FindFeatures>([
  [Atomic.path, inCommit],
  [AtomicOnce.path, inCommit],
  [CreateIndex.path, inIndex],
  [SetSchedule.path, inSchedule],
  [Get.path, decoding(Get, KV.Get, inRead)],
  [List.path, decoding(List, KV.List, inRead)],
  [Validate.path, inValidation],
  [kvMethods.GetImportRecord.path, () => ['importRecords']],
  [kvMethods.SetImportRecord.path, () => ['importRecords']],
  [WatchList.path, () => ['liveLists']],
  ...Object.entries(signingKeyMethods).map(
    ([name, { path }]) =>
      [path, (): Named => [name.includes('Issuer') ? 'issuers' : 'signingKeys']] as const,
  ),
  [SetIssuer.path, inIssuer],
]);

/** Returns the first of the request's newest features. */
export function featureOf(path: string, request: Uint8Array, isJson: boolean): Feature | undefined {
  try {
    const used = (finders.get(path)?.(request, isJson) ?? []).filter((name) => name !== false);
    const version = versionFor(used);
    const newest = used.find((name) => versionFor([name]) === version);
    return newest && { name: names[newest], version };
  } catch (error) {
    // The owner says what is wrong with the request.
    return ignoreFailure(error);
  }
}
