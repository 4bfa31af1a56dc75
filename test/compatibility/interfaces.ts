/** Derives from the code what docs/reference/compatibility.md promises. Each line states one fact, so an addition changes no line. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import protobuf from 'protobufjs';
import { errorCodes, statusesOf } from '../../base/error-codes.ts';
import { nodeSettings } from '../../cmd/config/settings.ts';
import { exitCodes } from '../../cmd/exit-codes.ts';
import { collectMetrics } from '../../node/metrics/index.ts';
import { describeApi } from '../../rpc/json/openapi.ts';
import { declareCommands, descendantsOf, nameOf } from '../cmd/command-tree.ts';
import { SingleNode } from '../cmd/single-node.ts';
import { sampleInGroup } from '../node/metrics/samples.ts';
import { listExports } from './exports.ts';
import { listJsonApi, listSchema } from './schemas.ts';

const root = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const filesIn = (folder: string, extension: string): string[] =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith(extension))
    .map((path) => `${folder}/${path}`);
const matchesIn = (folder: string, pattern: RegExp): string[] =>
  filesIn(folder, '.ts').flatMap((path) => read(path).match(pattern) ?? []);

type Target =
  | string
  | { readonly types: string; readonly default: string; readonly require?: object };
export const manifest = JSON.parse(read('package.json')) as {
  readonly version: string;
  readonly exports: Readonly<Record<string, Target>>;
};

/** The routes that no table lists. Add a new route here: a node is asked which of these it serves. */
const httpRoutes = [
  ...['/livez', '/readyz', '/readyz/eventual', '/metrics'].flatMap((path) => [
    `GET ${path}`,
    `HEAD ${path}`,
  ]),
  ...['', '/v2/eventual'].flatMap((prefix) =>
    ['/', '/default', '/db/default', '/v2/snapshot_read', '/v2/atomic_write', '/v2/watch'].map(
      (path) => `POST ${prefix}${path}`,
    ),
  ),
  ...['', '/default', '/db/default'].flatMap((prefix) => [
    `GET ${prefix}/v2/json/openapi.json`,
    ...['kv.v1.KV/Get', 'queue.v1.Queue/Listen', 'index.v1.Indexes/ListIndexes'].map(
      (method) => `POST ${prefix}/v2/kvorum.${method}`,
    ),
  ]),
];

/** By the first word of the stored lines. */
export const listers: Readonly<Record<string, () => Iterable<string> | AsyncIterable<string>>> = {
  *export() {
    const sources = new Map<string, string>();
    for (const [subpath, target] of Object.entries(manifest.exports)) {
      const entry = posix.join('kvorum', subpath);
      yield `${entry} at ${typeof target === 'string' ? target : target.default}`;
      if (typeof target === 'string') continue;
      if (target.require) yield `${entry} in CommonJS`;
      sources.set(entry, target.types.replace('./dist/', '').replace('.d.ts', '.ts'));
    }
    yield* listExports(root, sources);
  },

  *command() {
    const program = declareCommands();
    for (const command of [program, ...descendantsOf(program)]) {
      const name = nameOf(command);
      yield name;
      for (const alias of command.aliases()) yield `${name} alias ${alias}`;
      for (const [at, { required }] of command.registeredArguments.entries()) {
        yield `${name} argument ${at + 1}`;
        if (!required) yield `${name} argument ${at + 1} is optional`;
      }
      for (const { short, long, required, optional, argChoices = [] } of command.options) {
        if (short !== undefined) yield `${name} ${long} alias ${short}`;
        if (!required) yield `${name} ${long}`;
        if (required || optional) yield `${name} ${long} VALUE`;
        for (const choice of argChoices) yield `${name} ${long} ${choice}`;
      }
    }
  },

  exit: () => Object.entries(exitCodes).map(([name, code]) => `${code} ${name}`),

  setting: () => nodeSettings.map(({ name }) => name),

  // A whole string or a key, so that a mention in a help text does not count.
  variable: () =>
    ['client', 'cmd'].flatMap((folder) =>
      matchesIn(folder, /(?<=')(?:KVORUM|DENO_KV)_\w+(?=')|\bKVORUM_\w+(?=: )/g).map(
        (name) => `${name} in ${folder}`,
      ),
    ),

  async *http() {
    await using node = await SingleNode.start();
    for (const route of httpRoutes) {
      const [method = '', path] = route.split(' ');
      const url = `http://127.0.0.1:${node.config.http.port}${path}`;
      const response = await fetch(url, {
        method,
        headers: { 'content-type': 'application/json' },
      });
      await response.arrayBuffer();
      if (response.status !== 404 && response.status !== 405) yield route;
    }
  },

  json: () => listJsonApi(describeApi()),

  *proto() {
    for (const path of filesIn('protos', '.proto')) {
      yield path;
      yield* listProto(protobuf.parse(read(path), { keepCase: true }).root);
    }
  },

  *code() {
    for (const code of Object.keys(errorCodes)) {
      yield code;
      for (const [where, status] of Object.entries(statusesOf(code)))
        if (where !== 'console') yield `${code} ${where} ${status}`;
    }
    // Warnings, and the errors and findings of commands, are in no table.
    for (const folder of [
      'api',
      'client',
      'cmd',
      'node',
      'rpc',
      'service',
      'storage',
      'tools/doctor',
      'tools/transfer',
    ])
      yield* matchesIn(
        folder,
        /(?<=(?:\bcode(?::| =) (?:\w+ \? (?:'\w+' : )?)?|TransferError\(\s*)')[A-Z_]+(?=')/g,
      );
    const [reasons = ''] = /type ErrorReason =[^;]*/.exec(read('base/errors.ts')) ?? [];
    for (const [, reason] of reasons.matchAll(/'(\w+)'/g)) yield `reason ${reason}`;
  },

  *metric() {
    for (const { name, type, samples } of collectMetrics(sampleInGroup())) {
      yield `${name} ${type}`;
      for (const { labels } of samples)
        for (const label of Object.keys(labels)) yield `${name} label ${label}`;
    }
  },

  chart: () =>
    listSchema('values', JSON.parse(read('deploy/helm/kvorum/values.schema.json')) as object),
};

function* listProto(item: protobuf.ReflectionObject): Iterable<string> {
  const name = item.fullName.slice(1);
  if (item instanceof protobuf.Enum)
    for (const [value, number] of Object.entries(item.values)) yield `${name} ${number} ${value}`;
  if (item instanceof protobuf.Type) {
    for (const field of item.fieldsArray) {
      const type =
        field instanceof protobuf.MapField ? `map<${field.keyType}, ${field.type}>` : field.type;
      yield `${name} ${field.id} ${field.repeated ? 'repeated ' : ''}${type} ${field.name}`;
    }
  }
  if (item instanceof protobuf.Service) {
    for (const method of item.methodsArray) {
      const request = `${method.requestStream ? 'stream ' : ''}${method.requestType}`;
      const response = `${method.responseStream ? 'stream ' : ''}${method.responseType}`;
      yield `${name}/${method.name}(${request}) ${response}`;
    }
  }
  if (item instanceof protobuf.Namespace)
    for (const child of item.nestedArray) yield* listProto(child);
}
