"""Tests a node with Python's grpcio, given only its address and a token.

    KVORUM_ENDPOINT=127.0.0.1:4513 DENO_KV_ACCESS_TOKEN=... /usr/bin/python3 test/system/interop/grpcio_client.py

It writes under the key prefix "interop". Message classes come from the node's reflection service, not from generated code.
"""

import os
import queue
import signal
import unittest
from concurrent import futures

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

ENDPOINT = os.environ['KVORUM_ENDPOINT']
METADATA = (('authorization', f'Bearer {os.environ["DENO_KV_ACCESS_TOKEN"]}'),)

KV, QUEUE, ADMIN = 'kvorum.kv.v1.KV', 'kvorum.queue.v1.Queue', 'kvorum.admin.v1.Admin'
HEALTH = 'grpc.health.v1.Health'

TIMEOUT_S = 30
VALUE_BYTES_MAX = 65_536


def message_class(pool, name):
    return message_factory.MessageFactory(pool).GetPrototype(pool.FindMessageTypeByName(name))


def reflection_messages():
    """Returns the request and response classes of grpc.reflection.v1, reduced to the fields used here."""
    field = descriptor_pb2.FieldDescriptorProto
    file = descriptor_pb2.FileDescriptorProto(name='reflection.proto', package='r', syntax='proto3')
    request = file.message_type.add(name='Request')
    request.field.add(name='symbol', number=4, type=field.TYPE_STRING, label=field.LABEL_OPTIONAL)
    files = file.message_type.add(name='Files')
    files.field.add(name='file', number=1, type=field.TYPE_BYTES, label=field.LABEL_REPEATED)
    response = file.message_type.add(name='Response')
    response.field.add(
        name='files', number=4, type=field.TYPE_MESSAGE, type_name='.r.Files', label=field.LABEL_OPTIONAL
    )
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    return message_class(pool, 'r.Request'), message_class(pool, 'r.Response')


class Node:
    """One channel to the node, and the messages of its services."""

    def __init__(self, options=()):
        usual = [('grpc.max_receive_message_length', -1), ('grpc.max_reconnect_backoff_ms', 200)]
        self.channel = grpc.insecure_channel(ENDPOINT, options=[*usual, *options])
        self.pool = descriptor_pool.DescriptorPool()

    def load_descriptors(self, *symbols):
        """Loads the descriptors of the files that define `symbols`."""
        request, response = reflection_messages()
        reflect = self.channel.stream_stream(
            '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo',
            request_serializer=request.SerializeToString,
            response_deserializer=response.FromString,
        )
        for reply in reflect((request(symbol=symbol) for symbol in symbols), timeout=TIMEOUT_S):
            for file in reply.files.file:
                self.pool.AddSerializedFile(file)

    def message(self, name, **fields):
        return message_class(self.pool, name)(**fields)

    def method(self, service, name):
        """Returns a callable for the method, unary or streaming as its descriptor says."""
        described = self.pool.FindServiceByName(service).FindMethodByName(name)
        kinds = descriptor_pb2.MethodDescriptorProto()
        described.CopyToProto(kinds)
        inbound, outbound = ('stream' if it else 'unary' for it in (kinds.client_streaming, kinds.server_streaming))
        return getattr(self.channel, f'{inbound}_{outbound}')(
            f'/{service}/{name}',
            request_serializer=lambda message: message.SerializeToString(),
            response_deserializer=message_class(self.pool, described.output_type.full_name).FromString,
        )


def key(*parts):
    """Encodes a key of NUL-free strings under "interop"."""
    return b''.join(b'\x02' + part.encode() + b'\x00' for part in ('interop', *parts))


class Calls(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.node = Node()
        cls.node.load_descriptors(KV, QUEUE, ADMIN, HEALTH)

    @classmethod
    def tearDownClass(cls):
        cls.node.channel.close()

    def request(self, name, **fields):
        return self.node.message(f'kvorum.kv.v1.{name}', **fields)

    def kv(self, method, request, **options):
        return self.node.method(KV, method)(request, **{'timeout': TIMEOUT_S, 'metadata': METADATA, **options})

    def set(self, entries):
        """Sets `entries` in one commit and returns its versionstamp."""
        mutations = [
            {'key': name, 'kind': 'MUTATION_KIND_SET', 'value': {'data': data, 'encoding': 'VALUE_ENCODING_BYTES'}}
            for name, data in entries.items()
        ]
        return self.kv('Atomic', self.request('AtomicRequest', mutations=mutations)).committed.versionstamp

    def get(self, *keys):
        return [entry.value.data for entry in self.kv('Get', self.request('GetRequest', keys=keys)).entries]

    def failure(self, call):
        """Returns the status code and ErrorDetail of a call that must fail."""
        with self.assertRaises(grpc.RpcError) as caught:
            call()
        trailers = dict(caught.exception.trailing_metadata())
        details = self.request('StatusDetails').FromString(trailers.get('grpc-status-details-bin', b''))
        detail = self.request('ErrorDetail')
        if details.details:
            self.assertEqual(details.code, caught.exception.code().value[0])
            detail.ParseFromString(details.details[0].value)
        return caught.exception.code(), detail

    def test_unary_calls(self):
        versionstamp = self.set({key('a'): b'1', key('b'): b''})
        self.assertEqual(len(versionstamp), 10)
        self.assertEqual(self.get(key('b'), key('none'), key('a')), [b'', b'', b'1'])
        checks = [{'key': key('a')}, {'key': key('b'), 'versionstamp': versionstamp}]
        response = self.kv('Atomic', self.request('AtomicRequest', checks=checks))
        self.assertEqual(response.conflict.failed_checks, [0])

    def test_health(self):
        request = self.node.message('grpc.health.v1.HealthCheckRequest', service=KV)
        response = self.node.method(HEALTH, 'Check')(request, timeout=TIMEOUT_S)
        self.assertEqual(response, type(response)(status='SERVING'))

    def test_errors_carry_details_in_trailers(self):
        too_long = self.request('GetRequest', keys=[bytes(3000)])
        code, detail = self.failure(lambda: self.kv('Get', too_long))
        self.assertEqual((code, detail.code), (grpc.StatusCode.INVALID_ARGUMENT, 'LIMIT_EXCEEDED'))
        self.assertEqual(detail.outcome, 1)  # not applied
        wrong = (('authorization', 'Bearer a-token-never-issued'),)
        code, detail = self.failure(lambda: self.kv('Get', self.request('GetRequest'), metadata=wrong))
        self.assertEqual((code, detail.code), (grpc.StatusCode.UNAUTHENTICATED, 'UNAUTHENTICATED'))

    def test_compression_and_unknown_methods_are_unimplemented(self):
        request = self.request('GetRequest', keys=[key('a')] * 100)
        code, _ = self.failure(lambda: self.kv('Get', request, compression=grpc.Compression.Gzip))
        self.assertEqual(code, grpc.StatusCode.UNIMPLEMENTED)
        call = self.node.channel.unary_unary(f'/{KV}/Nothing')
        self.assertEqual(self.failure(lambda: call(b'', timeout=TIMEOUT_S))[0], grpc.StatusCode.UNIMPLEMENTED)

    def test_messages_of_many_frames_and_windows(self):
        """Maximum-size writes, and a response of almost 8 MiB."""
        keys = [key('large', f'{at:03}') for at in range(120)]
        values = [bytes([at]) * VALUE_BYTES_MAX for at in range(120)]
        for start in range(0, 120, 12):
            self.set(dict(zip(keys[start : start + 12], values[start : start + 12])))
        self.assertEqual(self.get(*keys), values)
        listed = [
            entry.value.data
            for response in self.kv('List', self.request('ListRequest', prefix=key('large')))
            for entry in response.entries
        ]
        self.assertEqual(listed, values)

    def test_an_oversized_request_is_rejected_and_the_connection_survives(self):
        mutations = [{'key': key('x'), 'kind': 'MUTATION_KIND_SET', 'value': {'data': bytes(3 * 1024 * 1024)}}]
        code, _ = self.failure(lambda: self.kv('Atomic', self.request('AtomicRequest', mutations=mutations)))
        self.assertEqual(code, grpc.StatusCode.RESOURCE_EXHAUSTED)
        self.get(key('x'))

    def test_a_watch_delivers_changes_until_it_is_cancelled(self):
        self.set({key('watched'): b'0'})
        watch = self.kv('Watch', self.request('WatchRequest', keys=[key('watched')]))
        for text in (b'0', b'1', b'2'):
            self.set({key('watched'): text})
            seen = next(response.state for response in watch if response.state.entries[0].entry.value.data == text)
            self.assertEqual(len(seen.read_versionstamp), 10)
        watch.cancel()
        self.assertEqual(watch.code(), grpc.StatusCode.CANCELLED)

    def test_many_streams_are_cancelled_while_other_calls_succeed(self):
        self.set({key('shared'): b'1'})
        request = self.request('WatchRequest', keys=[key('shared')])
        watches = [self.kv('Watch', request) for _ in range(300)]
        for watch in watches:
            next(watch)
        for watch in watches:
            watch.cancel()
            self.assertEqual(self.get(key('shared')), [b'1'])

    def test_two_thousand_concurrent_calls_on_one_connection(self):
        get = self.node.method(KV, 'Get')
        keys = [key('many', str(at)) for at in range(100)]
        self.set({name: name for name in keys})
        requests = [self.request('GetRequest', keys=[keys[at % 100]]) for at in range(2000)]
        calls = [get.future(request, timeout=TIMEOUT_S, metadata=METADATA) for request in requests]
        for at, call in enumerate(calls):
            self.assertEqual(call.result().entries[0].value.data, keys[at % 100])

    def test_a_deadline_ends_a_stream_that_pings_keep_alive(self):
        """If a ping were not acknowledged in time, the call would end sooner, with UNAVAILABLE."""
        # grpcio pings at most once a second.
        pinging = Node([('grpc.keepalive_time_ms', 100), ('grpc.keepalive_timeout_ms', 1500)])
        pinging.pool = self.node.pool
        watch = pinging.method(KV, 'Watch')(self.request('WatchRequest', keys=[key('a')]), timeout=3, metadata=METADATA)
        self.assertEqual(self.failure(lambda: list(watch))[0], grpc.StatusCode.DEADLINE_EXCEEDED)
        pinging.channel.close()

    def test_a_pipeline_streams_in_both_directions_and_ends(self):
        self.set({key('piped'): b'1'})
        get = {'keys': [key('piped')]}
        requests = (
            self.request('PipelineRequests', requests=[{'id': 10 * group + at, 'get': get} for at in range(10)])
            for group in range(100)
        )
        responses = [response for message in self.kv('Pipeline', requests) for response in message.answers]
        self.assertEqual(sorted(response.id for response in responses), list(range(1000)))
        self.assertEqual({response.get.entries[0].value.data for response in responses}, {b'1'})

    @unittest.skipUnless('KVORUM_PID' in os.environ, 'needs KVORUM_PID, and a parent that restarts the node')
    def test_no_call_fails_while_the_node_is_restarted(self):
        """The node sends GOAWAY, finishes its calls and closes; the channel then reconnects."""
        request = self.node.message('kvorum.admin.v1.StatusRequest')
        status = self.node.method(ADMIN, 'Status')

        def term():
            return status(request, timeout=TIMEOUT_S, metadata=METADATA, wait_for_ready=True).term

        def poll_until_restarted(before):
            while term() == before:
                pass

        with futures.ThreadPoolExecutor(20) as threads:
            before = term()
            pollers = [threads.submit(poll_until_restarted, before) for _ in range(20)]
            os.kill(int(os.environ['KVORUM_PID']), signal.SIGTERM)
            for poller in pollers:
                poller.result()

    def test_a_consumer_settles_messages_on_its_stream(self):
        payload = b'\xff\x0f"\x02hi'  # as V8 serialises 'hi'
        self.kv('Atomic', self.request('AtomicRequest', enqueues=[{'payload': payload, 'topic': 'interop'}] * 3))
        outbox = queue.SimpleQueue()
        requests = (self.node.message('kvorum.queue.v1.ListenRequest', **fields) for fields in iter(outbox.get, None))
        outbox.put({'subscribe': {'topic': 'interop', 'max_in_flight': 1}})
        listen = self.node.method(QUEUE, 'Listen')(requests, timeout=TIMEOUT_S, metadata=METADATA)
        settled = 0
        for response in listen:
            for message in response.delivered.messages:
                self.assertEqual(message.payload, payload)
                outbox.put({'settle': {'acknowledge': [message.delivery]}})
            if response.HasField('settled'):
                self.assertFalse(response.settled.failed_acknowledge)
                settled += 1
                if settled == 3:
                    break
        listen.cancel()
        outbox.put(None)


if __name__ == '__main__':
    unittest.main()
