import type { Simulation } from '@trireme/cluster/node';
import { daemonsets, deployments, nodes, pods, replicasets, statefulsets } from '@trireme/cluster/resources';
import { isPodActive, isPodReady, isPodTerminal } from '@trireme/rules/pods';
import { controlledBy, ordinalOf } from './controlled.ts';

export function checkBindings({ eachChange }: Simulation): void {
  eachChange('bound-once', pods, ({ object: { metadata, spec }, old }) => {
    if (old?.spec.nodeName && old.spec.nodeName !== spec.nodeName)
      throw new Error(`pod ${metadata.name} was bound to ${old.spec.nodeName}, and now to ${spec.nodeName}`);
  });
}

/** Looks at containers, since the API never has two pods of one name. Each pod of the workloads has one container. */
export function checkOrdinals({ always }: Simulation): void {
  always('one-per-ordinal', (state) => {
    for (const [name, instances] of Map.groupBy(state.containers(), ({ podName }) => podName)) {
      if (instances.length > 1)
        throw new Error(`${name} runs on ${instances.map((one) => one.nodeName).join(' and ')}`);
    }
  });
}

/** Each workload has as many ready pods as it asks for, all of its newest template, and the nodes run exactly the pods of the API. */
export function checkConvergence({ eventually }: Simulation): void {
  eventually('converges', (state) => {
    const owners = [
      ...state.list(deployments),
      ...state.list(replicasets),
      ...state.list(statefulsets),
      ...state.list(daemonsets),
    ];
    for (const owner of owners.filter(({ metadata }) => !metadata.deletionTimestamp)) {
      const { kind, metadata, spec, status } = owner;
      const parents = [owner, ...controlledBy(state, replicasets, owner)];
      // Pods below a partition keep their template, even a broken one.
      const partition = (owner.kind === 'StatefulSet' && owner.spec.updateStrategy?.rollingUpdate?.partition) || 0;
      const own = parents
        .flatMap((parent) => controlledBy(state, pods, parent))
        .filter((pod) => isPodActive(pod) && ordinalOf(pod) >= partition);
      const image = spec.template?.spec?.containers[0]?.image;
      const good = own.filter((pod) => isPodReady(pod) && pod.spec.containers[0]?.image === image);
      const [wanted, reported = 0] =
        owner.kind === 'DaemonSet'
          ? [state.list(nodes).length, owner.status?.numberAvailable]
          : [(owner.spec.replicas ?? 0) - partition, partition > 0 ? good.length : owner.status?.availableReplicas];
      if ([own.length, good.length, reported].some((count) => count !== wanted))
        throw new Error(
          `${kind} ${metadata.name} wants ${wanted} pods, has ${own.length}, ${good.length} of them ready and current, and reports ${reported}`,
        );
      if (status?.observedGeneration !== metadata.generation)
        throw new Error(`${kind} ${metadata.name} has an old status`);
    }
  });
  eventually('converges', (state) => {
    const live = state.list(pods).filter((pod) => !isPodTerminal(pod));
    const wanted = live.map(({ metadata, spec }) => `${metadata.name} on ${spec.nodeName}`).sort();
    const running = state
      .containers()
      .map(({ podName, nodeName }) => `${podName} on ${nodeName}`)
      .sort();
    if (wanted.join() !== running.join()) throw new Error(`the API has [${wanted}], but the nodes run [${running}]`);
  });
}
