import { mustRun } from '@trireme/adapter-system';
import type { ContainerRuntime } from '@trireme/ports';
import type { NodePaths } from './node-paths.ts';

/** containerd records a layer as unpacked before its files are on the disk. After a power cut they are empty, and stay so. */
export async function syncImages({ containerdRoot }: Pick<NodePaths, 'containerdRoot'>): Promise<void> {
  await mustRun('sync', ['-f', containerdRoot], { timeoutMs: 0 });
}

/** A pull that brings a new image ends when that is on the disk. */
export function withDurablePulls(runtime: ContainerRuntime, sync: () => Promise<void>): ContainerRuntime {
  return {
    ...runtime,
    async pullImage(image, auth, options) {
      const former = await runtime.imageStatus(image);
      const id = await runtime.pullImage(image, auth, options);
      if (id !== former?.id) await sync();
      return id;
    },
  };
}
