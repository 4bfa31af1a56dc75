/** The public proto files. None imports another. */
export const describedFiles: readonly {
  readonly name: string;
  /** A google.protobuf.FileDescriptorProto, in base64. */
  readonly descriptor: string;
  /** Full names. */
  readonly services: readonly string[];
  /** Full names of services, methods, messages, fields, enums and their values. */
  readonly symbols: readonly string[];
}[];
