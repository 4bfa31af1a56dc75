/** `KV.Identify` needs no token: a client calls it to verify the cluster before it sends one. */
import * as wire from '../../protos/gen/kv.ts';
import type { Gateway } from '../../service/index.ts';
import type { MethodHandler } from '../../net/index.ts';
import { unreadResponses } from './open-responses.ts';

export function identifyHandler(gateway: Pick<Gateway, 'status'>, httpPort: number): MethodHandler {
  return {
    kind: 'single',
    isProbe: true,
    handle: (call) => {
      const { clusterId = '', clusterVersion = 1 } = gateway.status();
      const response = wire.IdentifyResponse.encode({
        clusterId,
        clusterVersion,
        httpPort,
      }).finish();
      if (!call.tryRespond(response)) call.fail(unreadResponses);
    },
  };
}
