// Gives odd texts to each string of a pod. The API refuses the pod, or the kubelet refuses it, or all stays in its place.
import { emptyBytes, fromUtf8, type JsonValue, messageOf, normalPath, rawBytes, toBase64 } from '@trireme/base';
import { builtinKinds } from '@trireme/kinds';
import { type ImageInfo, type NodeFiles, silentLogger } from '@trireme/ports';
import { builtinTypes, structOf, type TypeExpr } from '@trireme/schema';
import type { Pod } from '@trireme/schema/types/core/v1';
import { createVirtualTime, oddTexts, type TextPlace, textPlaces, withTextAt } from '@trireme/testkit';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { containerConfig } from '../src/container/container-config.ts';
import { type PrepareDeps, prepareContainer } from '../src/host/actions/prepare-container.ts';
import { httpProbeOf } from '../src/host/probes/probe-target.ts';
import { createMemoryNodeFiles } from '../src/host/testing/memory-node-files.ts';
import { createVolumeManager } from '../src/host/volumes/volume-manager.ts';
import { createVolumePlugins } from '../src/host/volumes/volume-plugins.ts';
import { sandboxConfig } from '../src/sandbox/sandbox-config.ts';
import type { StartContainer } from '../src/sync/pod-action.ts';
import { createFakePrograms } from './fake-programs.ts';
import { fullPod } from './full-pod.ts';

/** Fields whose strings `fullPod` lacks. A new field of the API belongs there or here. */
const leftOut = {
  // The node only compares them, or looks up an object by them.
  PodSpec: `affinity evictionResponders imagePullSecrets nodeName nodeSelector os priorityClassName readinessGates resourceClaims
    runtimeClassName schedulerName schedulingGates schedulingGroup serviceAccount tolerations topologySpreadConstraints
    resources ephemeralContainers`,
  Container: 'resizePolicy resources restartPolicy restartPolicyRules volumeDevices',
  PodSecurityContext: 'seLinuxChangePolicy windowsOptions',
  ClusterTrustBundleProjection: 'labelSelector',
  PodCertificateProjection: 'userAnnotations',
  // The kubelet does not use them, or refuses them.
  SecurityContext: 'windowsOptions',
  VolumeMount: 'bindMountOptions',
  ISCSIVolumeSource: 'initiatorName portals secretRef',
  // Claims are names of objects, a storage driver gets its strings as fields of a call, and the others are not mounted.
  Volume: `persistentVolumeClaim ephemeral csi awsElasticBlockStore azureDisk azureFile cephfs cinder fc flexVolume flocker
    gcePersistentDisk gitRepo glusterfs photonPersistentDisk portworxVolume quobyte rbd scaleIO storageos vsphereVolume`,
};

/** The fields of free text below a type, as 'Container.image'. With a value, only those that it sets. */
function textFields(type: TypeExpr, value: unknown, field = ''): readonly string[] {
  if (value === undefined) return [];
  if (type.kind === 'scalar') return type.scalar === 'string' ? [field] : [];
  if (type.kind !== 'named')
    return (value === everything ? [value] : Object.values(value as object)).flatMap((item) =>
      textFields(type.of, item, field),
    );
  const struct = structOf(builtinTypes, type);
  if (!struct) return builtinTypes.type(type.typeId)?.is === 'string:int-or-string' ? [field] : [];
  const owner = struct.id.split('.').at(-1) as keyof typeof leftOut;
  return [...struct.fields.values()]
    .filter(({ name, enum: choices }) => !choices && !leftOut[owner]?.split(/\s+/).includes(name))
    .flatMap(({ name, type: own }) =>
      textFields(own, value === everything ? value : (value as Record<string, unknown>)[name], `${owner}.${name}`),
    );
}
const everything = Symbol('everything');

it('knows each string of the schema', () => {
  const spec = { kind: 'named', typeId: 'api.core.v1.PodSpec' } as const;
  expect(new Set(textFields(spec, fullPod.spec))).toEqual(new Set(textFields(spec, everything)));
});

const settings = {
  rootDirectory: '/k',
  logDirectory: '/logs',
  rootCgroup: '/kubepods',
  podPidsLimit: undefined,
  seccomp: { profileRoot: '/seccomp', confinesByDefault: true },
  memoryBytes: 1,
  cgroupVersion: 2,
  clusterDns: { servers: [], domain: 'cluster.local', node: { servers: [], searches: [], options: [] } },
} as const;
const podIp = '10.244.0.5';
const secretBytes = Uint8Array.of(0xef, 0xbb, 0xbf, 0x61, 0xe9, 0xff);
const image = { id: 'sha256:1' } as ImageInfo;
const isolation = { runtimeHandler: '' };
const time = createVirtualTime();
const changing = ['makeDirectory', 'writeFile', 'symlink', 'remove', 'mountTmpfs', 'grant'] as const;

/** The kubelet's own code for volumes and containers, on ports that record what it changes and runs. */
function createNode() {
  const memory = createMemoryNodeFiles();
  const changed: string[] = [];
  const commands: (readonly string[])[] = [];
  const recording = changing.map((name) => [
    name,
    (...args: string[]) => {
      changed.push(args[name === 'symlink' ? 1 : 0] ?? '');
      return (memory[name] as ((...args: string[]) => Promise<void>) | undefined)?.(...args);
    },
  ]);
  const files: NodeFiles = { ...memory, ...Object.fromEntries(recording) };
  const fake = createFakePrograms(memory);
  const parts = {
    files,
    time,
    settings,
    paths: settings,
    logger: silentLogger,
    programs: {
      run: (program: string, args: readonly string[]) => commands.push([program, ...args]) && fake.run(program, args),
    },
    objects: {
      configMaps: async () => new Map([['config', { data: { key: '..' } }]]),
      secrets: async () => new Map([['secret', { data: { key: toBase64(secretBytes) } }]]),
    },
    tokens: { token: async () => ({ token: 'token' }) },
    certificates: {
      trustBundles: async () => [],
      credential: async () => ({ privateKeyPem: 'key', certificateChain: 'chain' }),
    },
    features: async () => ({ imageVolumes: true }),
    node: { hostIps: [], current: () => undefined },
    services: { list: () => [] },
    devices: { prepare: async () => undefined },
    isolation: { forContainer: async () => isolation, hasRecursiveReadOnly: async () => true },
  };
  const plugins = createVolumePlugins(parts as unknown as Parameters<typeof createVolumePlugins>[0]);
  const deps = { ...parts, volumes: createVolumeManager(files, settings, plugins) } as unknown as PrepareDeps;
  return { deps, changed, commands };
}

const isBelow = (path: string, root: string): boolean =>
  `${normalPath(path)}/`.startsWith(normalPath(root).replace(/\/?$/, '/'));
const podKind = builtinKinds.find(({ ref }) => ref.kind === 'Pod');
const usualPod = podKind?.defaults(fullPod) as Pod;

/** Returns who has refused the pod. */
async function check(given: Pod): Promise<string | undefined> {
  const pod = podKind?.defaults({ ...given, metadata: { ...given.metadata, uid: 'uid' } }) as Pod;
  const [invalid] = [...(podKind?.validateCreate?.(pod) ?? []), ...(podKind?.validate(pod) ?? [])];
  if (invalid) return `API: ${invalid.field} ${invalid.detail}`;
  const { deps, changed, commands } = createNode();
  const refusal = await start(deps, pod);
  const roots = ['/k/pods/uid', '/logs/default_web_uid', ...hostPathsOf(pod)];
  expect(changed.filter((path) => !roots.some((root) => isBelow(path, root)))).toEqual([]);
  for (const [program = '', ...args] of commands) {
    expect(program).toMatch(/^[a-z][a-z\d.]+$/);
    // A text of the pod is never an option. Only the path of an export is free text, and it follows its server.
    const [source = '', target = ''] =
      program === 'mount' ? args.slice(-2) : args.filter((arg) => !/^[-\w/[][\w./:=[\]-]*$/.test(arg));
    expect(source).toMatch(program === 'mount' ? /^(\/dev\/disk\/by-path\/[^/]+$|\w[\w.-]*:\/)/ : /^$/);
    if (program === 'mount') expect(isBelow(target, '/k/pods/uid/volumes')).toBe(true);
    if (program === 'iscsiadm' && args[0] === '-m')
      for (const at of [3, 5, 7]) expect(args[at]).toMatch(/^[\w[][^/]*$/);
  }
  checkRequests(pod);
  // A refusal is a message for the user, and never the accident of a program.
  expect(refusal ?? '').not.toMatch(/is not a function|Cannot read prop|URI malformed|\[object /);
  return refusal;
}

const hostPathsOf = ({ spec }: Pod): readonly string[] =>
  spec.volumes?.flatMap(({ hostPath }) => hostPath?.path ?? []) ?? [];

function checkRequests({ spec }: Pod): void {
  for (const container of spec.containers) {
    for (const action of [container.livenessProbe?.httpGet, container.lifecycle?.postStart?.httpGet]) {
      const request = action && httpProbeOf(action, container, podIp, 1000);
      if (request) expect([request.host, /^\/[!-~]*$/.test(request.path)]).toEqual([action.host || podIp, true]);
    }
  }
}

async function start(deps: PrepareDeps, pod: Pod): Promise<string | undefined> {
  const facts = { podIps: [podIp], hostIps: [], allocatable: {} };
  const unmounted = await deps.volumes.mount(pod, facts).catch(messageOf);
  const [container] = pod.spec.containers;
  if (unmounted || !container) return unmounted ?? 'no container';
  const action = { podIps: [podIp], restartCount: 0 } as unknown as StartContainer;
  const prepared = await prepareContainer(deps, pod, action, container, image);
  if ('reason' in prepared) return prepared.message;
  const { mounts, envs, logPath, securityContext } = containerConfig(
    { pod, container, image, restartCount: 0, ...prepared },
    settings,
  );

  for (const [index, { name, subPathExpr }] of (container.volumeMounts ?? []).entries()) {
    const { hostPath = '', image: part, readonly } = mounts[index] ?? {};
    const volume = pod.spec.volumes?.find((each) => each.name === name);
    const root =
      volume?.hostPath?.path ??
      `/k/pods/uid/${hostPath.includes('volume-subpaths') ? 'volume-subpaths' : `volumes/${hostPath.split('/')[5]}`}/${name}`;
    if (part) expect(`/${part.subPath}/`).not.toMatch(/^\/\/.|\/\.\.\//);
    else expect(isBelow(hostPath, root), hostPath).toBe(true);
    if (volume?.configMap || volume?.projected) expect(readonly).toBe(true);
    const variables = [...(subPathExpr ?? '').matchAll(/\$\((\w+)\)/g)].map(
      ([, key]) => envs.find((each) => each.key === key)?.value,
    );
    expect(variables.every(Boolean), 'each variable of a subPath has a value').toBe(true);
  }
  expect(mounts.filter(({ containerPath }) => !containerPath.startsWith('/'))).toEqual([]);
  expect(logPath).toMatch(/^[a-z\d-]+\/0\.log$/);
  if (securityContext.seccomp?.type === 'localhost')
    expect(isBelow(securityContext.seccomp.path, '/seccomp')).toBe(true);
  expect(envs.filter(({ key }) => !/^[ -<>-~]+$/.test(key))).toEqual([]);
  const bytes = envs.find(({ key }) => key === 'BYTES');
  if (bytes) expect(rawBytes(bytes.value)).toEqual(secretBytes);

  const hosts = fromUtf8((await deps.files.readFile('/k/pods/uid/etc-hosts', 1 << 20)) ?? emptyBytes);
  expect(hosts).toMatch(/^((# [ -~]+|[\da-f.:]+(\t[a-z\d. -]+)+|)\n){11}$/);
  const { hostname, dns } = sandboxConfig(pod, 0, settings, isolation);
  expect(
    [hostname, ...(dns?.servers ?? []), ...(dns?.searches ?? [])].filter((word) => !/^[\w.:-]+$/.test(word)),
  ).toEqual([]);
  return undefined;
}

const places = textPlaces(fullPod.spec as unknown as JsonValue, ['spec']);
const changed = (pod: Pod, place: TextPlace, text: string, isAppended: boolean): Pod =>
  withTextAt(pod, place, (old) => (isAppended ? old + text : text));

/** The pod with only the volume that a place belongs to, and the one that variables need. That saves most of the time. */
function narrowed(pod: Pod, place: TextPlace): Pod {
  const [app] = usualPod.spec.containers;
  const mounted = place[3] === 'volumeMounts' ? app?.volumeMounts?.[Number(place[4])]?.name : undefined;
  const name = place[1] === 'volumes' ? usualPod.spec.volumes?.[Number(place[2])]?.name : mounted;
  const isKept = (usual: { readonly name: string } | undefined): boolean =>
    usual?.name === name || usual?.name === 'empty';
  const containers = pod.spec.containers.map((each) => ({
    ...each,
    volumeMounts: each.volumeMounts?.filter((_, at) => isKept(app?.volumeMounts?.[at])),
  }));
  return {
    ...pod,
    spec: {
      ...pod.spec,
      containers,
      volumes: pod.spec.volumes?.filter((_, at) => isKept(usualPod.spec.volumes?.[at])),
    },
  };
}

it('starts the pod without odd texts', async () => expect(await check(usualPod)).toBeUndefined());

it.each(oddTexts.map((text) => [JSON.stringify(text.slice(0, 30)), text]))(
  'keeps %s in its place in each field',
  async (_, text) => {
    for (const place of places) {
      await check(narrowed(changed(usualPod, place, text, false), place)).catch((cause: unknown) => {
        throw new Error(`in ${place.join('.')}: ${messageOf(cause)}`, { cause });
      });
    }
  },
);

it('keeps combinations of odd texts in their places', async () => {
  const text = fc.array(fc.constantFrom(...oddTexts), { minLength: 1, maxLength: 3 }).map((parts) => parts.join(''));
  const changes = fc.array(fc.tuple(fc.constantFrom(...places), text, fc.boolean()), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.asyncProperty(
      changes,
      async (all) => void (await check(all.reduce((pod, change) => changed(pod, ...change), usualPod))),
    ),
    { numRuns: 100 },
  );
});
