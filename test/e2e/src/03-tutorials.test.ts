import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, run } from '@trireme/programs';
import type { Pod, Service } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { describe, expect } from 'vitest';
import { networkNamespaceOf, nodeAddresses, podsOf } from './cluster-state.ts';
import { claim, gateway, idle, service, shell, webServer, workload } from './manifests.ts';
import { requestPage } from './page-requests.ts';
import { clusterName, kubectl, startKubectl, startTrireme, trireme } from './run.ts';
import { inNamespace, it, type Space } from './space.ts';
import { createTlsSecret } from './tls-secret.ts';
import { tlsServerPod } from './tls-server.ts';

// The steps of the tutorials at kubernetes.io, named for their pages, with manifests and images of our own.

const nodePortOf = async ({ getJson }: Space, name: string): Promise<number> =>
  (await getJson<Service>(`service ${name}`)).spec.ports?.[0]?.nodePort ?? 0;

const pageAt = (host: string, port: number, path = '/'): Promise<string> => requestPage({ host, port, path });

/** Requests a page from inside a pod. */
const fetchIn = ({ kubectl }: Space, pod: string, url: string): Promise<string> =>
  kubectl(`exec ${pod} -- timeout 20 wget -q -O - ${url}`);

const untilFails = (what: string, ask: () => Promise<unknown>): Promise<true> =>
  eventually(what, () =>
    ask().then(
      () => undefined,
      () => true as const,
    ),
  );

describe.skipIf(process.env.E2E_SKIP).concurrent('tutorials', () => {
  // The first two mostly wait, so they start before the others.
  it('running automated tasks with a CronJob', async ({ space }) => {
    await space.kubectl([
      ...['create', 'cronjob', 'hello', '--image=busybox:1.36', '--schedule=* * * * *'],
      ...['--', 'echo', 'Hello from the cluster'],
    ]);
    await space.until('jsonpath={.status.lastSuccessfulTime}', 'cronjob/hello');
    const [pod = ''] = (await space.kubectl('get pods -o name')).split('\n');
    expect(await space.kubectl(`logs ${pod}`)).toBe('Hello from the cluster\n');
    await space.kubectl('delete cronjob hello --cascade=foreground');
    expect(await space.kubectl('get jobs,pods -o name')).toBe('');
  });

  it('HorizontalPodAutoscaler walkthrough', async ({ space }) => {
    const resources = { requests: { cpu: '20m' }, limits: { cpu: '100m' } };
    const busy = shell('(until [ -e /tmp/rest ]; do :; done; exec sleep 3600)', { resources });
    await space.apply(workload('Deployment', 'busy', { containers: [busy] }));
    await space.kubectl('autoscale deployment busy --min=1 --max=2');
    // The default waits five minutes before it removes a pod.
    const behavior = { scaleDown: { stabilizationWindowSeconds: 0 } };
    await space.kubectl(['patch', 'hpa', 'busy', '-p', JSON.stringify({ spec: { behavior } })]);
    const scaledTo = (count: number) =>
      eventually(`${count} replicas`, () =>
        space.until(`jsonpath={.status.readyReplicas}=${count}`, 'deployment/busy'),
      );
    await scaledTo(2);
    expect(await space.kubectl('top pod --containers --sort-by=cpu')).toMatch(/^busy-\S+ +c +[1-9]\d*m +/m);
    for (const { metadata } of await podsOf(space, 'busy'))
      await space.kubectl(`exec ${metadata.name} -- touch /tmp/rest`);
    await scaledTo(1);
  });

  it('learn Kubernetes basics', async ({ space, onTestFinished }) => {
    const app = webServer('echo "Hello from $(hostname)" | tee /www/index.html');
    await space.apply(workload('Deployment', 'bootcamp', { containers: [app] }));
    await space.kubectl('rollout status deployment/bootcamp');
    const [pod] = await podsOf(space, 'bootcamp');
    const name = pod?.metadata.name ?? '';

    const proxied = `/api/v1/namespaces/${space.namespace}/pods/${name}:8080/proxy/`;
    const proxy = startKubectl(['proxy', '--port=0']);
    onTestFinished(async () => void (await proxy.stop()));
    const proxyPort = Number((await proxy.printed(/127\.0\.0\.1:(\d+)/))[1]);
    expect(JSON.parse(await pageAt('127.0.0.1', proxyPort, '/version'))).toMatchObject({ major: '1' });
    expect(await pageAt('127.0.0.1', proxyPort, proxied)).toBe(`Hello from ${name}\n`);
    expect(await space.kubectl('describe pods')).toContain(pod?.status?.podIP);
    expect(await space.kubectl(`logs ${name}`)).toBe(`Hello from ${name}\n`);
    expect(await space.kubectl(`exec ${name} -- env`)).toContain(`HOSTNAME=${name}\n`);

    await space.kubectl('expose deployment/bootcamp --type=NodePort --port=8080');
    const [[, address = ''] = []] = [...(await nodeAddresses())];
    const port = await nodePortOf(space, 'bootcamp');
    const page = (): Promise<string> => pageAt(address, port);
    expect(await eventually('the page', page)).toBe(`Hello from ${name}\n`);
    await space.kubectl(`label pods ${name} version=v1`);
    expect(await space.kubectl('get pods -l version=v1 -o name')).toBe(`pod/${name}\n`);
    await space.kubectl('delete service -l app=bootcamp');
    await untilFails('the end of the node port', page);
    expect(await fetchIn(space, name, 'http://localhost:8080/')).toBe(`Hello from ${name}\n`);

    await space.kubectl('set image deployment/bootcamp c=busybox:latest');
    await space.kubectl('rollout status deployment/bootcamp');
    await space.kubectl('set image deployment/bootcamp c=localhost:1/no/such:image');
    const refused = await eventually('the refused image', async () =>
      (await podsOf(space, 'bootcamp')).find(({ status }) =>
        status?.containerStatuses?.some(({ state }) => state?.waiting?.reason === 'ImagePullBackOff'),
      ),
    );
    expect(await space.kubectl(`describe pod ${refused.metadata.name}`)).toContain('Failed to pull image');
    await space.kubectl('rollout undo deployment/bootcamp');
    await space.kubectl('rollout status deployment/bootcamp');
    expect(await space.kubectl('get deployment bootcamp -o jsonpath={..image}')).toBe('busybox:latest');
  });

  it('deploying the guestbook application', async ({ space }) => {
    const fetching = (url: string): string => `wget -q -O - "http://${url}"`;
    const tiers = {
      leader: `script add 'echo "$QUERY_STRING" >> /tmp/entries'; script list 'cat /tmp/entries'`,
      follower: `script list '${fetching('leader/cgi-bin/list')}'`,
      frontend: `script add '${fetching('leader/cgi-bin/add?$QUERY_STRING')}'; script list '${fetching('follower/cgi-bin/list')}'`,
    };
    for (const [name, fill] of Object.entries(tiers)) {
      await space.apply(workload('Deployment', name, { containers: [webServer(fill)] }), service(name));
    }
    for (const name of Object.keys(tiers)) await space.kubectl(`rollout status deployment/${name}`);
    const [frontend] = await podsOf(space, 'frontend');
    const ask = (path: string): Promise<string> =>
      fetchIn(space, frontend?.metadata.name ?? '', `http://frontend/cgi-bin/${path}`);
    await eventually('an entry', () => ask('add?hello'));
    expect(await eventually('the entries', () => ask('list'))).toContain('hello\n');
    await space.kubectl('scale deployment frontend --replicas=5');
    await space.until('jsonpath={.status.readyReplicas}=5', 'deployment/frontend');
    await space.kubectl('scale deployment frontend --replicas=2');
    await space.until('jsonpath={.status.replicas}=2', 'deployment/frontend');
    await space.kubectl('delete deployment,service -l app=frontend');
    expect(await space.kubectl('get deployment,service -o name')).not.toContain('frontend');
  });

  it('connecting applications with services', async ({ space }) => {
    const tls = await createTlsSecret(space, 'my-web');
    await space.kubectl('create configmap pages --from-literal=index.html=Welcome');
    await space.apply(workload('Deployment', 'my-web', tlsServerPod('certificate', 'pages'), { replicas: 2 }));
    await space.kubectl('rollout status deployment/my-web');
    const pods = await podsOf(space, 'my-web');
    const [here = '', there = ''] = pods.map(({ metadata }) => metadata.name);
    const other = pods.find(({ metadata }) => metadata.name === there)?.status?.podIP;
    expect(await fetchIn(space, here, `http://${other}:8080/`)).toBe('Welcome');

    await space.kubectl('expose deployment/my-web --port=80 --target-port=8080');
    expect(await space.kubectl(`exec ${here} -- env`)).not.toContain('MY_WEB_SERVICE_HOST');
    await space.kubectl(`delete pod ${here} ${there}`);
    await space.kubectl('rollout status deployment/my-web');
    const [fresh] = await podsOf(space, 'my-web');
    const name = fresh?.metadata.name ?? '';
    const { clusterIP } = (await space.getJson<Service>('service my-web')).spec;
    expect(await space.kubectl(`exec ${name} -- env`)).toContain(`MY_WEB_SERVICE_HOST=${clusterIP}\n`);
    expect(await space.kubectl(`exec ${name} -- nslookup my-web.${space.namespace}.svc.cluster.local`)).toContain(
      clusterIP,
    );
    expect(await eventually('the service', () => fetchIn(space, name, 'http://my-web/'))).toBe('Welcome');

    await space.kubectl('expose deployment/my-web --name=secure --type=NodePort --port=443 --target-port=8443');
    const port = await nodePortOf(space, 'secure');
    for (const host of (await nodeAddresses()).values()) {
      expect(await eventually('the page over TLS', () => requestPage({ host, port, ...tls }))).toBe('Welcome');
    }
  });

  it('using source IP', async ({ space }) => {
    const app = webServer(`script client 'echo "$REMOTE_ADDR"'`);
    await space.apply(
      workload('Deployment', 'source-ip', { containers: [app] }),
      workload('DaemonSet', 'client', { containers: [idle] }),
      service('source-ip'),
      {
        ...service('source-ip', { type: 'LoadBalancer', ports: [{ port: 8081, targetPort: 8080 }] }),
        metadata: { name: 'outside' },
      },
    );
    await space.kubectl('rollout status deployment/source-ip');
    await space.kubectl('rollout status daemonset/client');
    // httpd writes [::ffff:10.0.0.1].
    const seen = (text: string): string | undefined => /(\d+\.){3}\d+/.exec(text)?.[0];
    for (const { metadata, status } of await podsOf(space, 'client')) {
      const ask = (): Promise<string> => fetchIn(space, metadata.name, 'http://source-ip/cgi-bin/client');
      expect(seen(await eventually('the address of a pod', ask))).toBe(status?.podIP);
    }

    const nodes = await nodeAddresses();
    const [pod] = await podsOf(space, 'source-ip');
    const home = nodes.get(pod?.spec.nodeName ?? '') ?? '';
    const [away = ''] = [...nodes.values()].filter((address) => address !== home);
    const port = await nodePortOf(space, 'outside');
    const clientAt = async (node: string): Promise<string | undefined> =>
      seen(await pageAt(node, port, '/cgi-bin/client'));
    expect(await eventually('an answer through the other node', () => clientAt(away))).toBe(away);

    await space.kubectl(['patch', 'service', 'outside', '-p', '{"spec":{"externalTrafficPolicy":"Local"}}']);
    const { healthCheckNodePort = 0 } = (await space.getJson<Service>('service outside')).spec;
    const health = async (node: string): Promise<number> =>
      (await fetch(`http://${node}:${healthCheckNodePort}/healthz`, { signal: AbortSignal.timeout(20_000) })).status;
    await eventually('the health checks', async () =>
      (await health(home)) === 200 && (await health(away)) === 503 ? true : undefined,
    );
    const client = await clientAt(home);
    expect([...nodes.values()]).not.toContain(client);
    // A node without an endpoint drops the packets.
    await expect(requestPage({ host: away, port, signal: AbortSignal.timeout(1000) })).rejects.toThrow('aborted');
    const onNode = ['netns', 'exec', networkNamespaceOf('node-1'), 'busybox', 'wget', '-Y', 'off', '-qO-'];
    expect((await run('ip', [...onNode, 'http://127.0.0.1:10249/proxyMode'])).stdout).toBe('nftables');
  });

  it('hello minikube, exposing an external IP address, and running multiple instances', async ({ space }) => {
    const serve = 'trap exit TERM; hostname > /tmp/index.html; httpd -f -p 8080 -h /tmp & wait';
    await space.kubectl(['create', 'deployment', 'hello-world', '--image=busybox:1.36', '--', 'sh', '-c', serve]);
    await space.kubectl('rollout status deployment/hello-world');
    expect(await space.kubectl('get deployments,pods')).toMatch(/hello-world +1\/1 [\s\S]* 1\/1 +Running/);
    await eventually('an event', async () => /Scheduled/.exec(await space.kubectl('get events'))?.[0]);
    await space.kubectl('expose deployment hello-world --type=LoadBalancer --name=my-service --port=8080');
    await space.until('jsonpath={.status.loadBalancer.ingress[0].ip}', 'service/my-service');
    const { status } = await space.getJson<Service>('service my-service');
    const addresses = (status?.loadBalancer?.ingress ?? []).map(({ ip = '' }) => ip);
    expect(addresses).toEqual([...(await nodeAddresses()).values()]);
    for (const replicas of [5, 2]) {
      await space.kubectl(`scale deployment hello-world --replicas=${replicas}`);
      await space.until(`jsonpath={.status.readyReplicas}=${replicas}`, 'deployment/hello-world');
      const pods = (await podsOf(space, 'hello-world')).filter(({ metadata }) => !metadata.deletionTimestamp);
      for (const address of addresses) {
        await eventually(`answers of exactly ${replicas} pods through ${address}`, async () => {
          const seen = new Set<string>();
          for (let count = 0; count < 30; count++) seen.add((await pageAt(address, 8080)).trim());
          expect(seen).toEqual(new Set(pods.map(({ metadata }) => metadata.name)));
          return true;
        });
      }
    }
    await space.kubectl('delete service/my-service deployment/hello-world');
  });

  it('explore termination behavior for pods and their endpoints', async ({ space }) => {
    const untilAsked = ['sh', '-c', 'until [ -e /tmp/end ]; do sleep 0.2; done'];
    const app = webServer('', { lifecycle: { preStop: { exec: { command: untilAsked } } } });
    const pod = { terminationGracePeriodSeconds: 120, containers: [app] };
    await space.apply(workload('Deployment', 'web', pod), service('web'));
    await space.kubectl('rollout status deployment/web');
    const [old] = await podsOf(space, 'web');
    const name = old?.metadata.name ?? '';
    await space.kubectl(`delete pod ${name} --wait=false`);
    const conditions = async (): Promise<readonly unknown[]> =>
      (
        await space.getJson<{ items: readonly EndpointSlice[] }>('endpointslices -l kubernetes.io/service-name=web')
      ).items
        .flatMap(({ endpoints = [] }) => endpoints)
        .map((endpoint) => ({ old: endpoint.targetRef?.name === name, ...endpoint.conditions }));
    const both = await eventually('both endpoints', async () => {
      const all = await conditions();
      return all.length === 2 && JSON.stringify(all).includes('"ready":true') ? all : undefined;
    });
    expect(both).toContainEqual({ old: true, ready: false, serving: true, terminating: true });
    expect(both).toContainEqual({ old: false, ready: true, serving: true, terminating: false });
    await space.kubectl(`exec ${name} -- touch /tmp/end`);
    await space.until('delete', `pod/${name}`);
    await eventually('one endpoint', async () => ((await conditions()).length === 1 ? true : undefined));
    await space.kubectl('exec deployment/web -- touch /tmp/end');
  });

  it('updating configuration via a ConfigMap', async ({ space }) => {
    await space.kubectl('create configmap color --from-literal=color=red');
    const env = [{ name: 'COLOR', valueFrom: { configMapKeyRef: { name: 'color', key: 'color' } } }];
    const writer = shell('while cp /config/color /pages/next && mv /pages/next /pages/index.html; do sleep 0.2; done', {
      name: 'writer',
      restartPolicy: 'Always',
      volumeMounts: [
        { name: 'config', mountPath: '/config' },
        { name: 'pages', mountPath: '/pages' },
      ],
    });
    const web = webServer('ln -s /pages/index.html /www/index.html', {
      env,
      volumeMounts: [{ name: 'pages', mountPath: '/pages' }],
    });
    const volumes = [
      { name: 'config', configMap: { name: 'color' } },
      { name: 'pages', emptyDir: {} },
    ];
    await space.apply(
      workload('Deployment', 'paint', { volumes, initContainers: [writer], containers: [web] }),
      service('paint'),
    );
    await space.kubectl('rollout status deployment/paint');
    const forward = startKubectl(['--namespace', space.namespace, 'port-forward', 'service/paint', ':80']);
    try {
      const [, port] = await forward.printed(/127\.0\.0\.1:(\d+)/);
      const page = (): Promise<string> => pageAt('127.0.0.1', Number(port));
      expect(await eventually('the page', page)).toBe('red');
      await space.kubectl(['patch', 'configmap', 'color', '-p', '{"data":{"color":"blue"}}']);
      await eventually('the new page', async () => ((await page()) === 'blue' ? true : undefined));
    } finally {
      await forward.stop('SIGINT');
    }
    const colorIn = async (target: string): Promise<string | undefined> =>
      /COLOR=(\w+)/.exec(await space.kubectl(`exec ${target} -c c -- env`))?.[1];
    expect(await colorIn('deployment/paint')).toBe('red');
    await space.kubectl('rollout restart deployment paint');
    await space.kubectl('rollout status deployment/paint');
    const [pod] = (await podsOf(space, 'paint')).filter(({ metadata }) => !metadata.deletionTimestamp);
    expect(await colorIn(pod?.metadata.name ?? '')).toBe('blue');
  });

  it('configure a pod to use a PersistentVolume for storage', async ({ space, onTestFinished }) => {
    const directory = mkdtempSync(join(tmpdir(), 'e2e-volume-'));
    onTestFinished(async () => {
      await kubectl(['delete', 'pv', 'task-volume', '--wait=false']);
      rmSync(directory, { recursive: true, force: true });
    });
    mkdirSync(join(directory, 'html'));
    writeFileSync(join(directory, 'html', 'index.html'), 'Hello from storage\n');
    writeFileSync(join(directory, 'web.conf'), 'keepalive 60\n');
    const storage = { storageClassName: 'manual', accessModes: ['ReadWriteOnce'] };
    const metadata = { name: 'task-volume' };
    const spec = { ...storage, capacity: { storage: '10Gi' }, hostPath: { path: directory } };
    await space.apply({ apiVersion: 'v1', kind: 'PersistentVolume', metadata, spec });
    await space.until('jsonpath={.status.phase}=Available', 'pv/task-volume');
    await space.apply(claim('task-claim', { ...storage, resources: { requests: { storage: '3Gi' } } }));
    await space.until('jsonpath={.status.phase}=Bound', 'pvc/task-claim');
    const container = webServer('', {
      volumeMounts: [
        { name: 'storage', mountPath: '/www', subPath: 'html' },
        { name: 'storage', mountPath: '/etc/web.conf', subPath: 'web.conf' },
      ],
    });
    const volumes = [{ name: 'storage', persistentVolumeClaim: { claimName: 'task-claim' } }];
    await space.apply({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'task' },
      spec: { volumes, containers: [container] },
    });
    await space.until('condition=Ready', 'pod/task');
    expect(await fetchIn(space, 'task', 'http://localhost:8080/')).toBe('Hello from storage\n');
    expect(await space.kubectl('exec task -- cat /etc/web.conf')).toBe('keepalive 60\n');
  });

  it('deploying WordPress and MySQL with persistent volumes', async ({ space, onTestFinished }) => {
    const directory = mkdtempSync(join(tmpdir(), 'e2e-kustomize-'));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const password = [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'mysql-pass', key: 'password' } } }];
    const tier = (name: string, fill: string): readonly object[] => {
      const volumeMounts = [{ name: 'data', mountPath: '/data' }];
      const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: name } }];
      const containers = [webServer(fill, { env: password, volumeMounts })];
      return [
        claim(name),
        service(name),
        workload('Deployment', name, { volumes, containers }, { strategy: { type: 'Recreate' } }),
      ];
    };
    const database = `echo posts > /data/table; script query '[ "$QUERY_STRING" = "$PASSWORD" ] && cat /data/table'`;
    const site = `script site 'wget -q -O - "http://mysql/cgi-bin/query?$PASSWORD"'`;
    const items = [...tier('mysql', database), ...tier('wordpress', site)];
    writeFileSync(join(directory, 'site.yaml'), items.map((item) => JSON.stringify(item)).join('\n---\n'));
    writeFileSync(
      join(directory, 'kustomization.yaml'),
      'secretGenerator:\n  - name: mysql-pass\n    literals: [password=secret]\nresources: [site.yaml]\n',
    );
    await space.kubectl(`apply -k ${directory}`);
    for (const name of ['mysql', 'wordpress']) await space.kubectl(`rollout status deployment/${name}`);
    expect(await space.kubectl('get secrets -o name')).toMatch(/^secret\/mysql-pass-\w{10}\n$/);
    expect(await space.kubectl('get pvc -o jsonpath={.items[*].status.phase}')).toBe('Bound Bound');
    const [pod] = await podsOf(space, 'wordpress');
    const ask = (): Promise<string> => fetchIn(space, pod?.metadata.name ?? '', 'http://wordpress/cgi-bin/site');
    expect(await eventually('the site', ask)).toBe('posts\n');
    await space.kubectl(`delete -k ${directory}`);
    expect(await space.kubectl('get pvc,deployments,secrets -o name')).toBe('');
  });

  it('StatefulSet basics, with the storage class and the ring of the Cassandra example', async ({
    space,
    onTestFinished,
  }) => {
    onTestFinished(async () => void (await kubectl(['delete', 'storageclass', 'fast'])));
    const seed = `web-0.web.${space.namespace}.svc.cluster.local`;
    const container = webServer(`until nslookup ${seed}; do sleep 0.2; done; ln -s /data/index.html /www`, {
      volumeMounts: [{ name: 'data', mountPath: '/data' }],
    });
    const volumeClaimTemplates = [claim('data', { storageClassName: 'fast' })];
    await space.apply(
      {
        apiVersion: 'storage.k8s.io/v1',
        kind: 'StorageClass',
        metadata: { name: 'fast' },
        provisioner: 'trireme.dev/local-path',
        volumeBindingMode: 'WaitForFirstConsumer',
      },
      service('web', { clusterIP: 'None', publishNotReadyAddresses: true }),
      workload(
        'StatefulSet',
        'web',
        { containers: [container] },
        { serviceName: 'web', replicas: 3, volumeClaimTemplates },
      ),
    );
    await space.until('jsonpath={.status.readyReplicas}=3', 'statefulset/web');
    const [first, second] = await podsOf(space, 'web');
    const readySince = (pod: Pod | undefined): string =>
      pod?.status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime ?? '';
    expect((second?.metadata.creationTimestamp ?? '') >= readySince(first)).toBe(true);

    await space.kubectl(['exec', 'web-1', '--', 'sh', '-c', 'echo kept > /data/index.html']);
    await space.kubectl('delete pod web-1');
    expect(await eventually('the page', () => fetchIn(space, 'web-0', 'http://web-1.web:8080/'))).toBe('kept\n');
    await space.kubectl(['patch', 'statefulset', 'web', '-p', '{"spec":{"replicas":4}}']);
    await space.until('jsonpath={.status.readyReplicas}=4', 'statefulset/web');
    await space.kubectl('scale statefulset web --replicas=3');
    await space.until('jsonpath={.status.replicas}=3', 'statefulset/web');
    await space.kubectl('delete statefulset web');
    expect((await space.kubectl('get pvc -o name')).trim().split('\n')).toHaveLength(4);
    await space.kubectl('delete pvc -l app=web');
  });

  it('StatefulSet basics: updates by parts and by hand, and pods without their set', async ({ space }) => {
    const set = workload('StatefulSet', 'web', { containers: [idle] }, { replicas: 2 });
    const change = (spec: object): Promise<string> =>
      space.kubectl(['patch', 'statefulset', 'web', '-p', JSON.stringify({ spec })]);
    const images = async (): Promise<readonly (string | undefined)[]> =>
      (await podsOf(space, 'web')).map(({ spec }) => spec.containers[0]?.image);
    await space.apply(set);
    await space.kubectl('rollout status statefulset/web');

    await change({ updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 1 } } });
    await space.kubectl('set image statefulset/web c=busybox:latest');
    await space.kubectl('rollout status statefulset/web');
    expect(await images()).toEqual(['busybox:1.36', 'busybox:latest']);
    await change({ updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0 } } });
    await space.kubectl('rollout status statefulset/web');
    expect(await images()).toEqual(['busybox:latest', 'busybox:latest']);

    await change({ updateStrategy: { type: 'OnDelete', rollingUpdate: null } });
    await space.kubectl('set image statefulset/web c=busybox:1.36');
    await space.kubectl('delete pod web-1');
    await space.until('jsonpath={.status.updatedReplicas}=1', 'statefulset/web');
    await space.until('jsonpath={.status.readyReplicas}=2', 'statefulset/web');
    expect(await images()).toEqual(['busybox:latest', 'busybox:1.36']);

    await space.kubectl('delete statefulset web --cascade=orphan');
    await space.kubectl('delete pod web-0');
    const [orphan] = await podsOf(space, 'web');
    await space.apply(set);
    await space.until('jsonpath={.status.readyReplicas}=2', 'statefulset/web');
    expect((await podsOf(space, 'web'))[1]?.metadata.uid).toBe(orphan?.metadata.uid);
    await space.kubectl('delete statefulset web');
  });

  it('set up Ingress', async ({ space, expect }) => {
    const page = (path: string, text: string) =>
      webServer(`mkdir -p /www${path}; echo "${text}" > /www${path}/index.html`);
    const pods = (name: string, path: string) => ({ containers: [page(path, `Hello from ${name}`)] });
    await space.apply(workload('Deployment', 'web', pods('web', '')), service('web'));
    await space.apply(workload('Deployment', 'web2', pods('web2', '/v2')), service('web2'));
    const host = 'hello-world.example';
    await space.kubectl(`create ingress example --rule=${host}/*=web:80 --rule=${host}/v2*=web2:80`);
    await Promise.all(['web', 'web2'].map((name) => space.kubectl(`rollout status deployment/${name}`)));
    await space.until('jsonpath={.status.loadBalancer.ingress[0].ip}', 'ingress/example');
    const address = await space.kubectl('get ingress example -o jsonpath={.status.loadBalancer.ingress[0].ip}');

    const plain = () => requestPage({ host: address, headers: { host } });
    expect(await eventually('the page without TLS', plain)).toBe('Hello from web\n');
    const to = { host: address, ...(await createTlsSecret(space, host)) };
    const tls = [{ hosts: [host], secretName: 'certificate' }];
    await space.kubectl(['patch', 'ingress', 'example', '-p', JSON.stringify({ spec: { tls } })]);

    const pageAtPath = (path: string) => eventually(path, () => requestPage({ ...to, path }));
    expect(await pageAtPath('/')).toBe('Hello from web\n');
    expect(await pageAtPath('/v2/')).toBe('Hello from web2\n');

    // The output of `htpasswd -B` for the password "secret".
    const users = 'alice:$2y$05$3ujEpnVGfHr1UoU35kFphONQDDyhyUuRokbYRI7JGRzIt7eIK0E8.';
    await space.kubectl(['create', 'secret', 'generic', 'users', `--from-literal=auth=${users}`]);
    const prefix = 'nginx.ingress.kubernetes.io';
    await space.kubectl(`annotate ingress example ${prefix}/auth-type=basic ${prefix}/auth-secret=users`);
    await expect.poll(() => requestPage(to).catch(String)).toContain('401');
    expect(await requestPage({ ...to, auth: 'alice:secret' })).toBe('Hello from web\n');

    await space.kubectl(
      'create secret generic bob --type=kubernetes.io/basic-auth --from-literal=username=bob --from-literal=password=b',
    );
    const spec = { basicAuth: { secret: 'bob' } };
    await space.apply({ apiVersion: 'traefik.io/v1alpha1', kind: 'Middleware', metadata: { name: 'login' }, spec });
    const middleware = `traefik.ingress.kubernetes.io/router.middlewares=${space.namespace}-login@kubernetescrd`;
    await space.kubectl(`annotate ingress example ${prefix}/auth-type- ${prefix}/auth-secret- ${middleware}`);
    await eventually('the login of the Middleware', () => requestPage({ ...to, auth: 'bob:b' }));
    await expect(requestPage(to)).rejects.toThrow('401');
    await space.kubectl('delete ingress example');
  });

  it('deploy and access the dashboard, also as in hello minikube', async ({ space, onTestFinished, expect }) => {
    const local = startTrireme(['dashboard', '--name', clusterName, '--no-open']);
    onTestFinished(async () => void (await local.stop()));
    const [address] = await local.printed(/http:\S+secret=\S+/);
    const { headers } = await fetch(address, { redirect: 'manual' });
    const admitted = { headers: { cookie: headers.get('set-cookie')?.split(';')[0] ?? '' } };
    const askLocal = async (path: string) =>
      (await fetch(new URL(`${headers.get('location')}${path}`, address), admitted)).text();
    expect(await askLocal('')).toContain('<title>Trireme</title>');
    expect(await askLocal('k8s/api/v1/nodes')).toContain('"node-1"');
    expect(JSON.parse(await askLocal('status')).members.length).toBeGreaterThan(0);

    const own = inNamespace('trireme-dashboard');
    onTestFinished(async () => void (await kubectl(['delete', 'namespace', own.namespace, '--wait=false'])));
    const exposed = await trireme(['dashboard', 'expose', '--name', clusterName]);
    const [path = exposed.stderr] = /\/api\/\S+/.exec(exposed.stdout) ?? [];
    await own.kubectl('rollout status deployment/dashboard');
    const proxy = startKubectl(['proxy', '--port=0']);
    onTestFinished(async () => void (await proxy.stop()));
    const port = Number((await proxy.printed(/127\.0\.0\.1:(\d+)/))[1]);
    expect(await eventually('the page', () => pageAt('127.0.0.1', port, path))).toContain('<title>Trireme</title>');
    const root = `http://127.0.0.1:${port}${path}`;
    const statusOf = async (resource: string, cookie: string) =>
      (await fetch(`${root}k8s/api/v1/namespaces/${space.namespace}/${resource}`, { headers: { cookie } })).status;
    expect(await statusOf('pods', '')).toBe(401);

    await space.kubectl('create serviceaccount reader');
    await space.kubectl(`create rolebinding reader --clusterrole=view --serviceaccount=${space.namespace}:reader`);
    const body = JSON.stringify({ token: await space.kubectl('create token reader') });
    const login = await fetch(`${root}login`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
    });
    const cookie = login.headers.getSetCookie()[0]?.split(';')[0] ?? '';
    await expect.poll(() => statusOf('pods', cookie)).toBe(200);
    expect(await statusOf('secrets', cookie)).toBe(403);
  });

  it('route HTTP requests through a Gateway', async ({ space }) => {
    for (const name of ['shop', 'cart']) {
      const pods = { containers: [webServer(`echo "Hello from ${name}" > /www/index.html`)] };
      await space.apply(workload('Deployment', name, pods), service(name));
    }
    const path = { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' };
    const rules = [
      { backendRefs: [{ name: 'shop', port: 80 }] },
      {
        matches: [{ path: { value: '/cart' } }],
        filters: [{ type: 'URLRewrite', urlRewrite: { path } }],
        backendRefs: [{ name: 'cart', port: 80 }],
      },
    ];
    await space.apply(...gateway('web', 8088, rules));
    await Promise.all(['shop', 'cart'].map((name) => space.kubectl(`rollout status deployment/${name}`)));
    await space.until('condition=Programmed', 'gateway/web');
    const address = await space.kubectl('get gateway web -o jsonpath={.status.addresses[0].value}');
    const page = (at: string) => eventually(at, () => pageAt(address, 8088, at));
    expect(await page('/')).toBe('Hello from shop\n');
    expect(await page('/cart')).toBe('Hello from cart\n');
    await space.kubectl('delete gateway web');
  });

  it('declare network policy', async ({ space }) => {
    await space.apply(
      workload('Deployment', 'web', { containers: [webServer('echo hello > /www/index.html')] }),
      service('web'),
    );
    const visitor = { app: 'visitor', access: 'true' };
    const pod = (name: string, labels: object) => ({
      ...{ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels } },
      spec: { containers: [idle] },
    });
    await space.apply(pod('friend', visitor), pod('stranger', { app: 'visitor' }));
    await space.kubectl('rollout status deployment/web');
    await space.until('condition=Ready', 'pod -l app=visitor');
    const ask = (name: string): Promise<string> => space.kubectl(`exec ${name} -- timeout 3 wget -q -O - http://web/`);
    for (const name of ['friend', 'stranger']) await eventually('the page', () => ask(name));

    await space.apply({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'friends-only' },
      spec: {
        podSelector: { matchLabels: { app: 'web' } },
        ingress: [{ from: [{ podSelector: { matchLabels: { access: 'true' } } }] }],
      },
    });
    await untilFails('the end of access', () => ask('stranger'));
    expect(await fetchIn(space, 'friend', 'http://web/')).toBe('hello\n');
    // A new pod is isolated before it starts, and its probes still reach it.
    await space.kubectl('rollout restart deployment/web');
    await space.kubectl('rollout status deployment/web');
    await expect(ask('stranger')).rejects.toThrow('exit code 143');
    await space.kubectl('label pod stranger access=true');
    expect(await eventually('access', () => ask('stranger'))).toBe('hello\n');
  });

  it('network policies between namespaces', async ({ space, onTestFinished }) => {
    const other = inNamespace('visitors');
    await other.kubectl('create namespace visitors');
    onTestFinished(async () => void (await other.kubectl('delete namespace visitors --wait=false')));
    const server = { nodeName: 'node-1', containers: [webServer('echo hello > /www/index.html')] };
    await space.apply(workload('Deployment', 'web', server), service('web', { ipFamilyPolicy: 'PreferDualStack' }));
    await other.apply(workload('Deployment', 'visitor', { nodeName: 'node-2', containers: [idle] }));
    await Promise.all([
      space.kubectl('rollout status deployment/web'),
      other.kubectl('rollout status deployment/visitor'),
    ]);
    const { clusterIPs = [] } = (await space.getJson<Service>('service web')).spec;
    const urls = clusterIPs.map((address) => `http://${address.includes(':') ? `[${address}]` : address}/`);
    const answerAt = (url: string): Promise<string> =>
      other.kubectl(['exec', 'deployment/visitor', '--', 'sh', '-c', `timeout 3 wget -q -O - '${url}'; echo $?`]);
    const allAnswer = (text: string) =>
      Promise.all(
        urls.map((url) => eventually(`${text} at ${url}`, async () => (await answerAt(url)) === text || undefined)),
      );
    const [page, timedOut] = ['hello\n0\n', '143\n'];
    expect(await allAnswer(page)).not.toHaveLength(0);

    const spec = { podSelector: {}, ingress: [{ from: [{ namespaceSelector: { matchLabels: { team: 'web' } } }] }] };
    await space.apply({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'team' }, spec });
    await allAnswer(timedOut);
    await other.kubectl('label namespace visitors team=web');
    await allAnswer(page);
  });

  it('apply pod security standards at the namespace level', async ({ space: { namespace } }) => {
    const standard = 'pod-security.kubernetes.io';
    const labels = [`${standard}/enforce=baseline`, `${standard}/warn=restricted`];
    await kubectl(['label', 'namespace', namespace, ...labels]);
    const runPod = (...more: readonly string[]) =>
      kubectl(['--namespace', namespace, 'run', 'web', '--image=busybox:1.36', '--dry-run=server', ...more]);
    const allowed = await runPod();
    expect([allowed.code, allowed.stderr]).toEqual([
      0,
      expect.stringContaining('would violate PodSecurity "restricted:latest"'),
    ]);
    const refused = await runPod('--privileged');
    expect([refused.code, refused.stderr]).toEqual([
      1,
      expect.stringContaining('violates PodSecurity "baseline:latest": privileged'),
    ]);
  });
});
