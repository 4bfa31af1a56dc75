/** Updates the chart under the real StatefulSet controller. The test reports the pods' states, as kubelets would. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { ApiServer, lacksApiServer } from './api-server.ts';
import { chart, helm, lacksHelm, releasedChart } from './helm.ts';

type Pod = {
  metadata: { name: string; deletionGracePeriodSeconds?: number };
  spec: { nodeName?: string; containers: [{ image: string }] };
};
type StatefulSet = {
  metadata: { generation: number };
  status: { observedGeneration?: number; readyReplicas?: number };
};

const core = '/api/v1/namespaces/shop';
const sets = '/apis/apps/v1/namespaces/shop/statefulsets';
const image = 'kvorum:new';
let server: ApiServer;

async function read<T>(path: string): Promise<T> {
  return JSON.parse((await server.call('GET', path)).body) as T;
}

/* oxlint-disable vitest/no-standalone-expect -- only tests call these methods */
/** A release whose pods are all ready at first. */
class Release {
  static #count = 0;
  readonly name = `kvorum${++Release.#count}`;

  static async install(values: object = {}, path = chart): Promise<Release> {
    const release = new Release();
    await release.upgrade(values, path);
    const { replicas = 3, groups = 1 } = values as { replicas?: number; groups?: number };
    for (const group of ['', '-g2'].slice(0, groups)) {
      for (let ordinal = 0; ordinal < replicas; ordinal++)
        await release.start(`${group}-${ordinal}`);
    }
    return release;
  }

  async upgrade(values: object, path = chart): Promise<string> {
    const { kubeconfig } = server;
    return await helm(['upgrade', '--install', this.name, path, '--no-hooks'], {
      values,
      kubeconfig,
    });
  }

  /** A pod is named without the release, as in `-g2-0`. */
  async start(pod: string): Promise<void> {
    const name = this.name + pod;
    await waitFor(name, async () =>
      (await this.#pods()).find((each) => each.metadata.name === name),
    );
    const target = { kind: 'Node', name: 'machine' };
    await server.create(`${core}/pods/${name}/binding`, { metadata: { name }, target });
    await this.report(pod, true);
  }

  /** Resolves when the controller has counted the pod. */
  async report(pod: string, isReady: boolean): Promise<void> {
    const path = `${sets}/${this.name}${pod.replace(/-\d$/, '')}`;
    const count = async () => (await read<StatefulSet>(path)).status.readyReplicas ?? 0;
    const before = await count();
    // Long ago, so that minReadySeconds has passed.
    const lastTransitionTime = '2020-01-01T00:00:00Z';
    const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime }];
    const status = { phase: 'Running', conditions, podIPs: [{ ip: '10.78.2.1' }] };
    await server.call('PATCH', `${core}/pods/${this.name}${pod}/status`, { status });
    await expect.poll(count).toBe(before + (isReady ? 1 : -1));
  }

  /** Returns the deleted pods with their grace periods, once the controller has acted on the newest spec. */
  async deleted(): Promise<Record<string, number>> {
    await waitFor('the controller', async () => {
      const { items } = await read<{ items: StatefulSet[] }>(`${sets}?${this.#selector}`);
      const isCurrent = items.every(
        (set) => set.status.observedGeneration === set.metadata.generation,
      );
      return isCurrent || undefined;
    });
    return Object.fromEntries(
      (await this.#pods()).flatMap(({ metadata: { name, deletionGracePeriodSeconds: seconds } }) =>
        seconds === undefined ? [] : [[name.slice(this.name.length), seconds]],
      ),
    );
  }

  /** Waits until only this pod is deleted, ends the pod, and starts its replacement. */
  async replace(pod: string): Promise<void> {
    await expect.poll(async () => Object.keys(await this.deleted())).toEqual([pod]);
    const path = `${core}/pods/${this.name}${pod}`;
    await server.call('DELETE', `${path}?gracePeriodSeconds=0`);
    await expect
      .poll(async () => (await read<Partial<Pod>>(path)).spec?.containers[0].image)
      .toBe(image);
    // The controller updates no further pod until this one is ready.
    expect(await this.deleted()).toEqual({});
    await expect.poll(async () => await this.#isCounted()).toBe(true);
    await this.start(pod);
  }

  async #isCounted(): Promise<boolean> {
    const running = (await this.#pods()).filter(({ spec }) => spec.nodeName !== undefined);
    const { status } = await read<StatefulSet>(`${sets}/${this.name}`);
    return status.readyReplicas === running.length;
  }

  get #selector(): string {
    return `labelSelector=app.kubernetes.io/instance=${this.name}`;
  }

  async #pods(): Promise<readonly Pod[]> {
    return (await read<{ items: Pod[] }>(`${core}/pods?${this.#selector}`)).items;
  }
}

/* oxlint-enable vitest/no-standalone-expect */

/** Does what a printed `kubectl patch` or `kubectl delete pod` does. */
async function obey(line = ''): Promise<void> {
  const [, set, patch = ''] =
    /^ *kubectl -n shop patch statefulset (\S+) -p '(.*)'$/.exec(line) ?? [];
  const [, pod] = /^ *kubectl -n shop delete pod (\S+)$/.exec(line) ?? [];
  const response =
    set === undefined
      ? await server.call('DELETE', `${core}/pods/${pod}`)
      : await server.call('PATCH', `${sets}/${set}?fieldManager=kubectl-patch`, JSON.parse(patch));
  expect(response).toMatchObject({ status: 200 });
}

describe.skipIf(lacksHelm || lacksApiServer)('under the StatefulSet controller', () => {
  beforeAll(async () => {
    server = new ApiServer();
    await server.start();
    await server.create('/api/v1/namespaces', { metadata: { name: 'shop' } });
    await server.create(`${core}/serviceaccounts`, { metadata: { name: 'default' } });
    await server.create('/api/v1/nodes', { metadata: { name: 'machine' } });
    server.startControllers(['statefulset', 'endpointslice']);
  });
  afterAll(async () => await server.close());

  test('a release of 0.6.0 is upgraded one pod at a time', async () => {
    const release = await Release.install({}, releasedChart('0.6.0'));
    await release.upgrade({ image });
    for (const pod of ['-2', '-1', '-0']) await release.replace(pod);
    expect(await release.deleted()).toEqual({});
  });

  test('the chart of 0.5.0 stops a working pod while another is down', async () => {
    const old = releasedChart('0.5.0');
    const release = await Release.install({}, old);
    await release.report('-0', false);
    await release.upgrade({ image }, old);
    expect(await release.deleted()).toEqual({ '-2': 150 });
  });

  test('an upgrade is refused while a pod is down, and the printed commands replace that pod first', async () => {
    const release = await Release.install({}, releasedChart('0.5.0'));
    await release.report('-0', false);
    const refusal = await release.upgrade({ image }).catch(String);
    const [pause, remove, resume] = refusal.match(/^ *kubectl .*/gm) ?? [];
    await obey(pause);
    expect(await release.upgrade({ image })).toContain(resume);
    expect(await release.deleted()).toEqual({});
    await obey(remove);
    await release.replace('-0');
    await obey(resume);
    for (const pod of ['-2', '-1']) await release.replace(pod);
    expect(await release.upgrade({ image })).not.toContain(resume);
    expect(await release.deleted()).toEqual({});
  });

  test.each([
    [{}, '-1'],
    [{ replicas: 5 }, '-3'],
    [{ groups: 2 }, '-g2-0'],
  ])(
    'with %j and pod %s down, only an upgrade that keeps the pods is accepted',
    async (values, pod) => {
      const release = await Release.install(values);
      await release.report(pod, false);
      await expect(release.upgrade({ ...values, image })).rejects.toThrow(
        `down: ${release.name}${pod}.`,
      );
      await release.upgrade({ ...values, service: { annotations: { changed: 'yes' } } });
      expect(await release.deleted()).toEqual({});
    },
  );

  test('an upgrade may begin with the pod that is down', async () => {
    const release = await Release.install();
    await release.report('-2', false);
    await release.upgrade({ image });
    for (const pod of ['-2', '-1', '-0']) await release.replace(pod);
    expect(await release.deleted()).toEqual({});
  });

  test('a pod may wait an hour for a pod that fails during the update', async () => {
    const release = await Release.install();
    await release.upgrade({ image });
    await release.report('-0', false);
    expect(await release.deleted()).toEqual({ '-2': 3630 });
  });

  test('maintenance begins although a pod is down, and deleted pods then lose their names', async () => {
    const release = await Release.install();
    const named = async (): Promise<number> => {
      type Slice = { endpoints: { conditions: { ready: boolean } }[] | null };
      const { items } = await read<{ items: Slice[] }>(
        `/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices?labelSelector=kubernetes.io/service-name=${release.name}-nodes`,
      );
      return items
        .flatMap(({ endpoints }) => endpoints ?? [])
        .filter(({ conditions }) => conditions.ready).length;
    };
    await release.report('-0', false);
    await server.call('DELETE', `${core}/pods/${release.name}-1`);
    await expect.poll(named).toBe(3);
    await release.upgrade({ maintenance: true });
    await expect.poll(named).toBe(0);
  });
});
