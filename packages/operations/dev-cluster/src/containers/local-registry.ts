import { createSystemTime } from '@trireme/adapter-system';
import type { Progress } from '@trireme/adapter-terminal';
import { createApiClient } from '@trireme/client';
import { configmaps } from '@trireme/schema/resources';
import { adminTransport } from '../admin-client.ts';
import type { ClusterSpec } from '../cluster-spec.ts';
import { homeOf } from '../home.ts';
import { registryRouteOf } from '../node-plan.ts';
import { engineOf, registryContainer } from './container-plan.ts';
import { ensureContainer } from './engine-objects.ts';
import { ensureRegistryImage } from './images.ts';

export async function startRegistry(spec: ClusterSpec, progress: Progress): Promise<void> {
  const image = await ensureRegistryImage(engineOf(spec), progress);
  await progress.stage(`registry at localhost:${spec.registryPort}`, () =>
    ensureContainer(spec, registryContainer(spec, image)),
  );
}

/** Tells tools such as Tilt where to push, in the format of KEP-1755. Without a registry, it withdraws that. */
export async function publishRegistry(spec: ClusterSpec): Promise<void> {
  const route = registryRouteOf(spec);
  const text = route && `host: "localhost:${route.port}"\nhostFromClusterNetwork: "${route.address}"\n`;
  const metadata = { name: 'local-registry-hosting', namespace: 'kube-public' };
  const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: text ? { 'localRegistryHosting.v1': text } : {} };
  const transport = adminTransport(homeOf(spec.name), spec.port, 10_000);
  try {
    const resource = createApiClient(transport, { time: createSystemTime() }).resource(configmaps);
    await resource.patch(metadata, { type: 'apply', body }, { fieldManager: 'trireme-up', force: true });
  } finally {
    await transport.close?.();
  }
}
