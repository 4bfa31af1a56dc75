/** The standard gRPC reflection service, for tools such as grpcurl. `npm run gen` generates the descriptors. */
import type { Clock } from '../../base/clock.ts';
import { describedFiles } from '../../protos/gen/descriptions.ts';
import * as wire from '../../protos/gen/reflection.ts';
import type { MethodHandler, RequestSink, ServerCall } from '../../net/index.ts';
import { malformedRequest, OpenResponses } from './open-responses.ts';
import { grpcCodes } from '../../base/error-codes.ts';

const { Answer, Question } = wire;
type Answer = wire.IAnswer;
type Question = wire.Question;

/** By path. Both versions have the same messages. */
export function reflectionHandlers(clock: Clock): ReadonlyMap<string, MethodHandler> {
  const handler: MethodHandler = { kind: 'stream', open: (call) => openStream(call, clock) };
  return new Map(
    ['v1', 'v1alpha'].map((version) => [
      `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`,
      handler,
    ]),
  );
}

function openStream(call: ServerCall, clock: Clock): RequestSink {
  const responses = new OpenResponses(call, clock);
  return {
    onMessage: (bytes) => {
      let request: Question;
      try {
        request = Question.decode(bytes);
      } catch {
        responses.end(malformedRequest);
        return;
      }
      const response = { validHost: request.host, originalRequest: bytes, ...responseTo(request) };
      responses.write(Answer.encode(response).finish());
    },
    onEnd: () => responses.end(),
  };
}

function responseTo(request: Question): Answer {
  switch (request.kind) {
    case 'listServices': {
      const names = describedFiles.flatMap(({ services }) => services);
      return { services: { services: names.map((name) => ({ name })) } };
    }
    case 'fileByFilename':
      return fileWhere(({ name }) => name === request.fileByFilename);
    case 'fileContainingSymbol':
      return fileWhere(({ symbols }) => symbols.includes(request.fileContainingSymbol));
    case 'fileContainingExtension':
    case 'allExtensionNumbersOfType':
      return {
        refusal: { code: grpcCodes.NOT_FOUND, message: 'these services have no extensions' },
      };
    case undefined:
    default:
      return { refusal: { code: grpcCodes.UNIMPLEMENTED, message: 'unknown reflection request' } };
  }
}

function fileWhere(matches: (file: (typeof describedFiles)[number]) => boolean): Answer {
  const file = describedFiles.find(matches);
  return file === undefined
    ? { refusal: { code: grpcCodes.NOT_FOUND, message: 'no file has that name or symbol' } }
    : { files: { descriptors: [Buffer.from(file.descriptor, 'base64')] } };
}
