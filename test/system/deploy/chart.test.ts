/** Checks the Helm chart with Helm and a real API server. containers.test.ts runs its pods. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { ApiServer, lacksApiServer } from './api-server.ts';
import { chart, helm, lacksHelm, releasedChart, render } from './helm.ts';
import type { Manifest } from './helm.ts';
import { generateSecrets, JobRunner } from './jobs.ts';

const rules = readFileSync(join(chart, '../../prometheus/alerts.yaml'), 'utf8');

/** Between them, these and the defaults take every branch of the templates. */
const everything = {
  replicas: 5,
  region: 'eu-west',
  zone: 'eu-west-1a',
  corsOrigins: ['https://a.example', 'http://localhost:5173'],
  readReplicas: { enabled: true, minReplicas: 2, readiness: 'eventual' },
  autoHeal: { enabled: false, replaceDeadAfter: '10m' },
  safeStopSeconds: 300,
  imagePullSecrets: ['pull'],
  storage: { className: 'fast' },
  auth: { existingSecret: 'own-auth' },
  tls: { existingSecret: 'own-tls' },
  backup: { target: 's3://backups/kv', encryptTo: ['age1abc'], credentialsSecret: 's3' },
  metrics: { serviceMonitor: true, rules, labels: { release: 'prometheus' } },
  networkPolicy: { clients: [{ namespaceSelector: { matchLabels: { team: 'shop' } } }] },
  service: { type: 'LoadBalancer', annotations: { internal: 'true' } },
  antiAffinity: 'preferred',
  nodeSelector: { disk: 'ssd' },
  tolerations: [{ key: 'database', operator: 'Exists' }],
  priorityClassName: 'system-cluster-critical',
  serviceAccountName: 'default',
  podAnnotations: { note: '1' },
  podLabels: { tier: 'data' },
  ipv6: true,
  env: [{ name: 'KVORUM_LOG_LEVEL', value: 'debug' }],
};
const maintenance = {
  replicas: 1,
  maintenance: true,
  readReplicas: { enabled: true },
  backup: { target: '/backups', claimName: 'shared' },
  networkPolicy: { enabled: false },
};

describe.skipIf(lacksHelm)('Helm', () => {
  test('finds nothing to lint', async () => {
    for (const values of [{}, everything]) {
      expect(await helm(['lint', '--strict', chart], { values })).toContain('0 chart(s) failed');
    }
  });

  test.each([
    [{ image: '' }, 'set image to the one that you built'],
    [{ replicas: 2 }, 'replicas'],
    [{ groups: 0 }, 'groups'],
    [{ replicaCount: 5 }, 'replicaCount'],
    [{ backup: { target: '/backups' } }, 'backup.claimName must name a volume'],
    [{ backup: { target: 's3://a', encryptTo: ['AGE-SECRET-KEY-1'] } }, 'encryptTo'],
    [{ metrics: { rules: 'alerts.yaml' } }, 'use --set-file'],
    [{ region: 'eu west' }, 'region'],
    [{ readReplicas: { maxReplicas: 25 } }, 'maxReplicas'],
    [{ readReplicas: { enabled: true, minReplicas: 9 } }, 'must not exceed'],
    [{ readReplicas: { enabled: true, resources: null } }, 'requests.cpu'],
  ])('refuses the values %j', async (values, reason) => {
    await expect(render(values)).rejects.toThrow(reason);
  });

  test('gives every alert the command that prints its section of the runbook', async () => {
    const rule = JSON.stringify(
      (await render(everything)).find(({ kind }) => kind === 'PrometheusRule'),
    );
    expect(rule.match(/"help":"kvorum help /g)).toHaveLength(rules.split('- alert:').length - 1);
  });

  test('lets the policy and the monitor select read replicas, and only their own Service lead to them', async () => {
    const manifests = await render(everything);
    const specOf = (kind: string, name = 'kvorum') =>
      manifests.find((each) => each.kind === kind && each.metadata.name === name)?.spec;
    const component = 'app.kubernetes.io/component';
    const members = { matchExpressions: [{ key: component, values: ['node', 'replica'] }] };
    expect(specOf('NetworkPolicy')).toMatchObject({
      podSelector: members,
      ingress: [{ ports: [{ port: 4514 }], from: [{ podSelector: members }] }, {}],
    });
    expect(specOf('ServiceMonitor')).toMatchObject({ selector: members });
    expect(specOf('Service')).toMatchObject({ selector: { [component]: 'node' } });
    expect(specOf('Service', 'kvorum-reads')).toMatchObject({
      selector: { [component]: 'replica' },
    });
    expect(specOf('Deployment', 'kvorum-replica')).not.toHaveProperty('replicas');
    expect(JSON.stringify(specOf('StatefulSet'))).toContain('"KVORUM_REGION","value":"eu-west"');
    expect(JSON.stringify(specOf('StatefulSet'))).toContain(
      '"https://a.example,http://localhost:5173"',
    );
  });

  test('gives each group its members and a budget of its own, behind the same Services', async () => {
    const [one, two] = await Promise.all([render({}), render({ groups: 2 })]);
    const ofKind = (wanted: string, all = two) => all.filter(({ kind }) => kind === wanted);
    expect(ofKind('Service')).toEqual(ofKind('Service', one));
    expect(ofKind('PodDisruptionBudget').map(({ spec }) => spec)).toMatchObject([
      { selector: { matchExpressions: [{ key: 'kvorum/group', operator: 'DoesNotExist' }] } },
      { selector: { matchLabels: { 'kvorum/group': 'g2' } } },
    ]);
    const second = JSON.stringify(ofKind('StatefulSet')[1]);
    expect(second).toContain('"MEMBERS","value":"kvorum-g2-0=kvorum-g2-0.kvorum-nodes.');
    expect(second).toContain('"KVORUM_FIRST_GROUP","value":"kvorum-0.kvorum-nodes.');
    expect(second).toContain('kvorum status --group g2');
  });

  test('scrapes nodes and read replicas as one job', async () => {
    const manifests = await render(everything);
    expect(manifests.find(({ kind }) => kind === 'ServiceMonitor')?.spec).toMatchObject({
      jobLabel: 'kvorum/job',
    });
    const service = { metadata: { labels: { 'kvorum/job': 'kvorum-nodes' } } };
    expect(manifests.filter(({ metadata }) => /-(nodes|reads)$/.test(metadata.name))).toMatchObject(
      [service, service],
    );
  });

  test('passes on the values for healing, stopping and readiness', async () => {
    const text = JSON.stringify(await render(everything));
    expect(text).toContain('"KVORUM_AUTO_HEAL","value":"false"');
    expect(text).toContain('"KVORUM_REPLACE_DEAD_AFTER","value":"10m"');
    expect(text).toMatch(/"terminationGracePeriodSeconds":330.*"timeout 300 /);
    expect(text).toContain('"path":"/readyz/eventual"');
    expect(JSON.stringify(await render({ replicas: 1 }))).not.toContain('safe-to-stop');
  });

  test('renders the same again, also from the values of release 0.2.0', async () => {
    const manifests = await render({ readReplicas: { enabled: true } });
    expect(JSON.stringify(manifests)).toContain('"KVORUM_AUTO_HEAL","value":"true"');
    const older = {
      autoHeal: null,
      bootstrap: null,
      safeStopSeconds: null,
      tls: { days: null },
      readReplicas: { enabled: true, readiness: null },
    };
    expect(await render({ secretsGenerator: 'helm', ...older })).toEqual(manifests);
    expect(manifests.map(({ kind }) => kind)).not.toContain('Secret');
  });

  test('generates other secrets for each cluster, and none if they are supplied', async () => {
    const manifests = await render({});
    const generated = [...(await generateSecrets(manifests)), ...(await generateSecrets(manifests))]
      .filter(({ metadata }) => metadata.name === 'kvorum-auth')
      .flatMap(({ data = {} }) => Object.values(data));
    expect(new Set(generated).size).toBe(8);
    expect(JSON.stringify(await render(everything))).not.toContain('kvorum-secrets');
  });
});

describe.skipIf(lacksHelm || lacksApiServer)(
  'an API server that enforces the restricted level',
  () => {
    let server: ApiServer;
    let jobs: JobRunner;
    const core = '/api/v1/namespaces/shop';

    beforeAll(async () => {
      server = new ApiServer();
      await server.start();
      const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
      await server.create('/api/v1/namespaces', { metadata: { name: 'shop', labels } });
      await server.create(`${core}/serviceaccounts`, { metadata: { name: 'default' } });
      for (const kind of ['ServiceMonitor', 'PrometheusRule']) await define(kind);
      jobs = new JobRunner(server);
    });
    afterAll(async () => {
      await jobs.close();
      await server.close();
    });

    /** Defines a kind of the Prometheus Operator, but not its fields. */
    async function define(kind: string): Promise<void> {
      const [group, plural] = ['monitoring.coreos.com', pluralOf(kind)];
      const schema = {
        openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
      };
      const versions = [{ name: 'v1', served: true, storage: true, schema }];
      await server.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
        metadata: { name: `${plural}.${group}` },
        spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
      });
      await waitFor(
        kind,
        async () =>
          (await server.call('GET', `/apis/${group}/v1/${plural}`)).status === 200 || undefined,
      );
    }

    function pathOf({ apiVersion, kind }: Manifest): string {
      const base = apiVersion === 'v1' ? core : `/apis/${apiVersion}/namespaces/shop`;
      return `${base}/${pluralOf(kind)}`;
    }

    async function dryRun(manifest: Manifest): Promise<void> {
      await server.create(`${pathOf(manifest)}?dryRun=All&fieldValidation=Strict`, manifest);
    }

    async function install(values: object = {}, path = chart): Promise<string> {
      return await helm(['upgrade', '--install', 'kvorum', path], {
        values,
        kubeconfig: server.kubeconfig,
      });
    }

    async function secret(name: string): Promise<Readonly<Record<string, string>> | undefined> {
      return (
        JSON.parse((await server.call('GET', `${core}/secrets/kvorum-${name}`)).body) as Manifest
      ).data;
    }
    const secrets = async () => ({
      auth: await secret('auth'),
      ca: await secret('ca'),
      tls: await secret('tls'),
    });

    test.each([
      ['the defaults', {}, 18],
      ['every option', everything, 20],
      ['maintenance', maintenance, 13],
    ])('accepts the objects and pods of %s in a dry run', async (_, values, count) => {
      const manifests = await render(values);
      expect(manifests).toHaveLength(count);
      for (const manifest of [...manifests, ...manifests.flatMap(podsOf)]) await dryRun(manifest);
    });

    test('refuses a pod that may run as root', async () => {
      const [pod] = (await render({ podSecurityContext: { runAsNonRoot: false } })).flatMap(podsOf);
      await expect(pod && dryRun(pod)).rejects.toThrow('violates PodSecurity');
    });

    test('keeps the secrets through an upgrade, and renews the certificate under the same CA', async () => {
      expect(await install()).toContain('https://kvorum.shop.svc.cluster.local:4512');
      const first = await secrets();
      await install({ replicas: 5 });
      expect(await secrets()).toEqual(first);

      await install({ replicas: 5, tls: { extraNames: ['kv.example'] } });
      const { auth, ca, tls } = await secrets();
      expect({ auth, ca }).toEqual({ auth: first.auth, ca: first.ca });
      const certificate = new X509Certificate(atob(tls?.['tls.crt'] ?? ''));
      expect(certificate.checkHost('kv.example')).toBeDefined();
      const caEndMs = Date.parse(new X509Certificate(atob(ca?.['tls.crt'] ?? '')).validTo);
      expect((caEndMs - Date.parse(certificate.validTo)) / 86_400_000).toBeCloseTo(0, 1);
      expect(certificate.verify(new X509Certificate(atob(ca?.['tls.crt'] ?? '')).publicKey)).toBe(
        true,
      );
    });

    test("a rollback brings no old token back, and the release's history has no secret", async () => {
      const token = btoa('a-token-after-the-rotation');
      await server.call('PATCH', `${core}/secrets/kvorum-auth`, { data: { token } });
      await install({ replicas: 5 });
      const { kubeconfig } = server;
      await helm(['rollback', 'kvorum', '2'], { kubeconfig });
      expect(await secret('auth')).toMatchObject({ token });
      expect(await helm(['get', 'all', 'kvorum'], { kubeconfig })).not.toContain(token);
    });

    test('refuses a rollback to fewer replicas, and so does a sync of Argo CD', async () => {
      await expect(
        helm(['rollback', 'kvorum', '1'], { kubeconfig: server.kubeconfig }),
      ).rejects.toThrow('kvorum-guard');
      expect(jobs.output).toContain('kvorum would shrink from 5 to 3 pods');
      // Helm leaves the refused rollback pending.
      await helm(['rollback', 'kvorum'], { kubeconfig: server.kubeconfig });
      expect(await renderGuard({})).toMatch(/"pre-upgrade,.*"kvorum=3","kvorum-g2=0"/);
      expect(await renderGuard({ membersRemovedDownTo: 3 })).not.toContain('"kvorum=3"');
    });

    test('refuses fewer replicas until their members are removed', async () => {
      await expect(install()).rejects.toThrow(
        /cluster remove kvorum-4 --yes\n.*cluster remove kvorum-3 --yes\n/,
      );
      await install({ membersRemovedDownTo: 3 });
    });

    test('adds groups to a release, and refuses fewer until they are drained', async () => {
      await install({ groups: 3 });
      await expect(install({ groups: 2 })).rejects.toThrow('kvorum group remove g3');
      await install({ groupsRemovedDownTo: 1 });
    });

    const isForbidden = async (set: string): Promise<boolean> =>
      (await server.call('GET', `${core}/configmaps/${set}-bootstrapped`)).body.includes(
        '"KVORUM_BOOTSTRAP":"false"',
      );

    async function reportReady(readyReplicas: number, set = 'kvorum'): Promise<void> {
      const path = `/apis/apps/v1/namespaces/shop/statefulsets/${set}/status`;
      await server.call('PATCH', path, { status: { replicas: 3, readyReplicas } });
    }

    test('forbids a bootstrap once a group has had a ready pod, without an upgrade', async () => {
      await install({ groups: 2 });
      expect(await isForbidden('kvorum')).toBe(false);
      await reportReady(3);
      await waitFor('the record', async () => (await isForbidden('kvorum')) || undefined);
      await reportReady(0);
      await install({ groups: 2 });
      expect([await isForbidden('kvorum'), await isForbidden('kvorum-g2')]).toEqual([true, false]);
      await reportReady(1, 'kvorum-g2');
      await waitFor('the record', async () => (await isForbidden('kvorum-g2')) || undefined);
      await install({ groupsRemovedDownTo: 1, bootstrap: 'always' });
      expect(await isForbidden('kvorum')).toBe(false);
    });

    test('keeps the record when the same rendering is applied again', async () => {
      const path = `${core}/configmaps/kvorum-bootstrapped`;
      await install();
      await server.call('PATCH', path, { data: { KVORUM_BOOTSTRAP: 'false' } });
      // A rollback applies a stored rendering, as Argo CD applies one that reads nothing.
      const { kubeconfig } = server;
      const status = await helm(['status', 'kvorum', '--output=json'], { kubeconfig });
      const { version } = JSON.parse(status) as { version: number };
      await helm(['rollback', 'kvorum', String(version)], { kubeconfig });
      expect(await isForbidden('kvorum')).toBe(true);
    });

    test('finds the tokens and the CA again after an uninstall', async () => {
      const { auth, ca } = await secrets();
      await helm(['uninstall', 'kvorum'], { kubeconfig: server.kubeconfig });
      await install();
      expect(await secrets()).toMatchObject({ auth, ca });
      // The operator may have deleted the volumes, to begin again.
      expect(await isForbidden('kvorum')).toBe(false);
    });

    test("keeps the tokens, the CA, the certificate's validity and the record of 0.6.0", async () => {
      await helm(['uninstall', 'kvorum'], { kubeconfig: server.kubeconfig });
      for (const name of ['auth', 'ca', 'tls'])
        await server.call('DELETE', `${core}/secrets/kvorum-${name}`);
      await install({ tls: { days: 820 }, bootstrap: 'never' }, releasedChart('0.6.0'));
      const { auth, ca } = await secrets();
      await install();
      const taken = await secrets();
      expect(taken).toMatchObject({ auth, ca });
      expect(await isForbidden('kvorum')).toBe(true);
      const certificate = new X509Certificate(atob(taken.tls?.['tls.crt'] ?? ''));
      const issuer = new X509Certificate(atob(ca?.['tls.crt'] ?? ''));
      expect(certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey)).toBe(true);
      expect(certificate.checkHost('kvorum-0.kvorum-nodes.shop.svc.cluster.local')).toBeDefined();
      expect((Date.parse(certificate.validTo) - Date.now()) / 86_400_000).toBeCloseTo(820, 0);
      await install();
      expect(await secrets()).toEqual(taken);
    });
  },
);

async function renderGuard(values: object): Promise<string> {
  const jobs = (await render(values)).filter(({ kind }) => kind === 'Job');
  return JSON.stringify(jobs.find(({ metadata }) => metadata.name === 'kvorum-guard'));
}

function pluralOf(kind: string): string {
  return `${kind.toLowerCase().replace(/y$/, 'ie')}s`;
}

/** The security level applies to pods, which a controller would create from the template. */
function podsOf({ spec }: Manifest): readonly Manifest[] {
  const { template, volumeClaimTemplates = [] } = (spec ?? {}) as {
    template?: { metadata: object; spec: { volumes: object[] } };
    volumeClaimTemplates?: Manifest[];
  };
  if (template === undefined) return [];
  const claims = volumeClaimTemplates.map(({ metadata: { name } }) => ({
    name,
    persistentVolumeClaim: { claimName: name },
  }));
  const metadata = { ...template.metadata, name: 'pod' };
  const volumes = [...template.spec.volumes, ...claims];
  // A dry run does not create the accounts of the jobs.
  const pod = { ...template.spec, volumes, serviceAccountName: 'default' };
  return [{ apiVersion: 'v1', kind: 'Pod', metadata, spec: pod }];
}
