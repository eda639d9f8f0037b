import { waitLimit } from '@trireme/programs';
import { test } from 'vitest';
import { mustKubectl } from './run.ts';

/** The namespace of one test, so that tests can share the cluster at the same time. */
export interface Space {
  readonly namespace: string;
  /** Runs kubectl in the namespace and returns its output. Throws if it fails. Arguments that contain spaces need a list. */
  kubectl(args: string | readonly string[], input?: string): Promise<string>;
  apply(...objects: readonly object[]): Promise<string>;
  /** Waits for a condition of `kubectl wait`, for example `condition=Ready`. */
  until(condition: string, target: string): Promise<string>;
  getJson<T>(target: string): Promise<T>;
}

/** `kubeconfig`: the file of another cluster than the shared one. */
export function inNamespace(namespace: string, kubeconfig?: string): Space {
  const kubectl: Space['kubectl'] = (args, input) =>
    mustKubectl(['--namespace', namespace, ...(typeof args === 'string' ? args.split(' ') : args)], {
      ...(kubeconfig !== undefined && { env: { KUBECONFIG: kubeconfig } }),
      ...(input !== undefined && { input }),
    });
  return {
    namespace,
    kubectl,
    apply: (...items) => kubectl('apply -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items })),
    until: (condition, target) => kubectl(`wait --for=${condition} ${target} ${waitLimit}`),
    getJson: async <T>(target: string) => JSON.parse(await kubectl(`get ${target} -o json`)) as T,
  };
}

/** Tests with a namespace of their own, which is named for the test and deleted after it. */
export const it = test.extend<{ space: Space }>({
  space: async ({ task }, use) => {
    const namespace = task.name
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, '-')
      .slice(0, 60)
      .replace(/^-|-$/g, '');
    await mustKubectl(['create', 'namespace', namespace]);
    await use(inNamespace(namespace));
    await mustKubectl(['delete', 'namespace', namespace, '--wait=false', '--ignore-not-found']);
  },
});
