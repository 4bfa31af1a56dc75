"""Writes an object, changes it under a check, and watches it. docs/guide/grpc.md shows how to generate the stubs."""

import json
import os

import grpc
import kv_json_pb2 as pb
from kv_json_pb2_grpc import KVStub

kv = KVStub(grpc.insecure_channel(os.environ.get('KVORUM_ENDPOINT', '127.0.0.1:4513')))
token = os.environ.get('KVORUM_TOKEN')
metadata = [('authorization', f'Bearer {token}')] if token else []


def put(key, value, checks=()):
    mutation = pb.Mutation(kind=pb.MUTATION_KIND_SET, key=key, value=json.dumps(value))
    request = pb.AtomicRequest(checks=checks, mutations=[mutation])
    return kv.Atomic(request, metadata=metadata).WhichOneof('outcome')


put('users/zoë', {'name': 'Zoë', 'credits': 10})
[entry] = kv.Get(pb.GetRequest(keys=['users/zoë']), metadata=metadata).entries
user = json.loads(entry.value)

# The second write fails its check, because the first has changed the entry.
unchanged = pb.Check(key=entry.key, versionstamp=entry.versionstamp)
for price in (1, 2):
    print(put(entry.key, {**user, 'credits': user['credits'] - price}, [unchanged]))

watch = kv.Watch(pb.WatchRequest(keys=[entry.key]), metadata=metadata)
print(json.loads(next(watch).state.entries[0].entry.value))
watch.cancel()
