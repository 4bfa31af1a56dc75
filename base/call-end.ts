/** How a gRPC call ended, on any transport. */
export type CallEnd =
  /** The server sent a gRPC status (0 is OK). `details` is `grpc-status-details-bin`. */
  | {
      readonly kind: 'responded';
      readonly code: number;
      readonly message: string;
      readonly details?: Uint8Array;
    }
  /** The server certainly did not process the call: it was never sent, or was refused unread. */
  | { readonly kind: 'unsent'; readonly message: string }
  /** The call was sent but no status arrived. The server may have processed it, or may still. */
  | {
      readonly kind: 'unknown';
      readonly reason: 'lost' | 'timeout' | 'malformed';
      readonly message: string;
      /** Set if the response was plain HTTP, so it came from a proxy or a server that is not gRPC. */
      readonly httpStatus?: number;
    };
