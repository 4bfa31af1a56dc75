/** What the hand-written codecs of clients and servers share: protobuf fields, and errors as gRPC statuses. */
export * from './fields.ts';
export * from './status.ts';
