/** Writes, reads and lists objects, and takes a queue message, with grpc-js alone. */
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { credentials, loadPackageDefinition, Metadata } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';

const files = ['kv', 'queue'].map((name) =>
  fileURLToPath(import.meta.resolve(`kvorum/protos/gen/${name}_json.proto`)),
);
const { kvorum } = loadPackageDefinition(loadSync(files, { arrays: true }));
const { KVORUM_ENDPOINT: endpoint = '127.0.0.1:4513', KVORUM_TOKEN: token } = process.env;
const kv = new kvorum.kv.json.v1.KV(endpoint, credentials.createInsecure());
const queue = new kvorum.queue.json.v1.Queue(endpoint, credentials.createInsecure());
const metadata = new Metadata();
if (token) metadata.set('authorization', `Bearer ${token}`);
const call = (service, method, request) =>
  promisify(service[method]).call(service, request, metadata);

await call(kv, 'Atomic', {
  mutations: [
    { kind: 'MUTATION_KIND_SET', key: 'users/grace', value: JSON.stringify({ name: 'Grace' }) },
  ],
  enqueues: [{ topic: 'mail', payload: JSON.stringify({ to: 'grace' }) }],
});

const { entries } = await call(kv, 'Get', { keys: ['users/grace'] });
console.log(JSON.parse(entries[0].value).name);

for await (const page of kv.List({ prefix: 'users/' }, metadata)) {
  for (const { key, value } of page.entries) console.log(key, value);
}

const { messages } = await call(queue, 'Receive', { topic: 'mail', waitMs: 5000 });
for (const { payload, delivery } of messages) {
  console.log('mail to', JSON.parse(payload).to);
  await call(queue, 'Settle', { settle: { acknowledge: [delivery] } });
}
kv.close();
queue.close();
