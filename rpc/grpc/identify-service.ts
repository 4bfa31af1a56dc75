/** `KV.Identify` needs no token: a client calls it to verify the cluster before it sends one. */
import { latestClusterVersion } from '../../api/model/index.ts';
import * as wire from '../../protos/gen/kv.ts';
import type { Gateway } from '../../service/index.ts';
import type { MethodHandler } from '../../net/index.ts';
import { failureOf } from '../relay/failures.ts';
import type { Relay } from '../relay/relay.ts';
import { unreadResponses } from './open-responses.ts';

export function identifyHandler(
  { gateway, relay }: { readonly gateway: Pick<Gateway, 'status'>; readonly relay?: Relay },
  httpPort: number,
): MethodHandler {
  return {
    kind: 'single',
    isProbe: true,
    handle: (call) => {
      const refusal = relay?.routing.findIdentityRefusal();
      if (refusal !== undefined) {
        call.fail(failureOf(refusal));
        return;
      }
      const { clusterId = '', clusterVersion } = gateway.status();
      const response = wire.IdentifyResponse.encode({
        clusterId: relay?.routing.publicClusterId ?? clusterId,
        clusterVersion,
        latestClusterVersion,
        httpPort,
        ...relay?.routing.generations,
      }).finish();
      if (!call.tryRespond(response)) call.fail(unreadResponses);
    },
  };
}
