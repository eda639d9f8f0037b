import { containerStatusesOf, containersOf } from '@trireme/rules/pods';
import type { CronJob } from '@trireme/schema/types/batch/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Kind } from './kinds.ts';
import { kubectl, nameForKubectl, type Operation, patch, pathOf } from './operations.ts';

/** Five letters and digits, from a number between 0 and 1. */
export const nameSuffix = (random: number): string => random.toString(36).slice(2, 7).padEnd(5, '0');

export function suspend(kind: Kind, cronJob: CronJob, isSuspended: boolean): Operation {
  const write = (value: boolean) => patch('merge', pathOf(kind, cronJob), { spec: { suspend: value } });
  const words = ['patch', nameForKubectl(kind, cronJob), '-p', JSON.stringify(write(isSuspended).body)];
  return {
    write: write(isSuspended),
    undo: write(!isSuspended),
    command: kubectl(cronJob.metadata.namespace, ...words),
  };
}

export function runNow({ apiVersion, kind, metadata: owner, spec: { jobTemplate } }: CronJob, name: string): Operation {
  const metadata = {
    name,
    labels: jobTemplate.metadata?.labels,
    annotations: { 'cronjob.kubernetes.io/instantiate': 'manual', ...jobTemplate.metadata?.annotations },
    ownerReferences: [{ apiVersion, kind, name: owner.name, uid: owner.uid, controller: true }],
  };
  const body = { apiVersion, kind: 'Job', metadata, spec: jobTemplate.spec };
  return {
    write: { method: 'POST', path: `/apis/batch/v1/namespaces/${owner.namespace}/jobs`, body },
    command: kubectl(owner.namespace, 'create', 'job', name, `--from=cronjob/${owner.name}`),
  };
}

/** The user of images without root, if the pod forbids root and nothing names another user. */
const nonRootUser = 65_532;

/**
 * Adds an ephemeral container; `target` may be ''. It gets the user and the security context of its target, so Pod Security admits it, and
 * it can read the target's files below /proc.
 */
export function debug(
  pod: Pod,
  { name, image, target }: Readonly<Record<'name' | 'image' | 'target', string>>,
): Operation {
  const model = containersOf(pod.spec).find((each) => each.name === target) ?? pod.spec.containers[0];
  const { uid, gid } = containerStatusesOf(pod).find((each) => each.name === model?.name)?.user?.linux ?? {};
  const { runAsUser, runAsNonRoot } = { ...pod.spec.securityContext, ...model?.securityContext };
  const user = {
    runAsUser: runAsUser ?? (uid || (runAsNonRoot ? nonRootUser : undefined)),
    runAsGroup: gid || undefined,
  };
  const securityContext = { ...user, ...model?.securityContext };
  const container = {
    name,
    image,
    command: ['sh'],
    stdin: true,
    tty: true,
    targetContainerName: target || undefined,
    securityContext,
  };
  const { namespace, name: podName, uid: podUid } = pod.metadata;
  const path = `/api/v1/namespaces/${namespace}/pods/${podName}/ephemeralcontainers`;
  const flags = [`--image=${image}`, ...(target ? [`--target=${target}`] : [])];
  return {
    write: patch('strategic-merge', path, { metadata: { uid: podUid }, spec: { ephemeralContainers: [container] } }),
    command: `${kubectl(namespace, 'debug', '-it', podName, ...flags)} -- sh`,
  };
}
