import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { connectAdministrator } from '../run/administrator.ts';

/** Milliseconds since the request that created the pod. */
export interface PodStart {
  readonly runningMs: number;
  readonly readyMs: number;
}

export interface Pods {
  /** Creates a pod, watches it until it is ready, deletes it and waits until it is gone. */
  start(name: string, image: string): Promise<PodStart>;
}

const namespace = 'default';
const limitMs = 60_000;

export function openPods(kubeconfigFile: string): Pods {
  const client = connectAdministrator(kubeconfigFile).resource(pods);
  return {
    async start(name, image) {
      const signal = AbortSignal.timeout(limitMs);
      const watch = { namespace, fieldSelector: `metadata.name=${name}`, signal };
      const events = client.watch({ ...watch, resourceVersion: '0' })[Symbol.asyncIterator]();
      const next = async (what: string, is: (pod: Pod, gone: boolean) => boolean): Promise<number> => {
        for (;;) {
          const { value, done } = await events.next();
          if (done) throw new Error(`the watch ended before the pod ${name} was ${what}`);
          if (value.type !== 'BOOKMARK' && is(value.object, value.type === 'DELETED')) return performance.now();
        }
      };
      const startMs = performance.now();
      const created = client.create({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name, namespace },
        spec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'c', image, command: ['sleep', '3600'] }] },
      });
      let readyAtMs = Number.NaN;
      const runningAtMs = await next('running', (pod) => {
        if (isReady(pod)) readyAtMs = performance.now();
        return pod.status?.phase === 'Running';
      });
      if (Number.isNaN(readyAtMs)) readyAtMs = await next('ready', isReady);
      await created;
      await client.delete({ name, namespace });
      await next('gone', (_, gone) => gone);
      await events.return?.(undefined);
      return { runningMs: runningAtMs - startMs, readyMs: readyAtMs - startMs };
    },
  };
}

function isReady({ status }: Pod): boolean {
  return status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') ?? false;
}
