import type { ContainerRuntime, RuntimeFeatures } from '@trireme/ports';

const all: RuntimeFeatures = {
  handlers: [{ name: '', userNamespaces: true, recursiveReadOnlyMounts: true }],
  supplementalGroupsPolicy: true,
  imageVolumes: true,
  cdiDevices: true,
};

/** A runtime without this method, such as a simulated runtime, counts as having all features. */
export async function runtimeFeatures(runtime: ContainerRuntime): Promise<RuntimeFeatures> {
  return runtime.features ? runtime.features() : all;
}
