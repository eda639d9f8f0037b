import type { ApiObject } from '@trireme/schema';
import type { Deployment, ReplicaSet } from '@trireme/schema/types/apps/v1';
import type { CronJob } from '@trireme/schema/types/batch/v1';
import type {
  Container,
  ContainerStatus,
  EnvVar,
  Pod,
  PodSpec,
  PodTemplate,
  Probe,
  Volume,
} from '@trireme/schema/types/core/v1';
import { containerHealth, type Health, isUnreported, unknownHealth } from '../health.ts';
import { commandLine } from '../operations.ts';
import {
  boxes,
  chips,
  type Description,
  type Field,
  fields,
  fold,
  general,
  heading,
  lines,
  link,
  linkTo,
  lookup,
  state,
  table,
  type Value,
  words,
} from './value.ts';

/** Small options on one line: 'readOnly', 'subPath=a'. */
const options = (given: object = {}): Value =>
  chips(Object.entries(given).map(([name, value]) => (value === true ? name : `${name}=${value}`)));

const commandOf = ([program, ...rest]: readonly string[] = []): Value =>
  program === undefined ? undefined : general(commandLine(program, undefined, ...rest));

function sourceOf(kind: string, reference: { readonly name?: string | undefined } | undefined): Value {
  const { name, ...rest } = reference ?? {};
  return reference && words([kind, link(kind, name), options(rest)]);
}

function variableOf({ value = '', valueFrom }: EnvVar): Value {
  if (!valueFrom) return general(value);
  const { secretKeyRef, configMapKeyRef, fieldRef } = valueFrom;
  if (fieldRef) return `the pod's ${fieldRef.fieldPath} (${fieldRef.apiVersion})`;
  return sourceOf('Secret', secretKeyRef) ?? sourceOf('ConfigMap', configMapKeyRef) ?? general(valueFrom);
}

function probeOf(probe: Probe | undefined): Value {
  if (!probe) return undefined;
  const { exec, httpGet, tcpSocket, initialDelaySeconds = 0, periodSeconds, timeoutSeconds, ...others } = probe;
  const { failureThreshold, successThreshold, ...rest } = others;
  const { scheme = '', host = '', port, path = '', ...httpRest } = httpGet ?? {};
  return lines([
    commandOf(exec?.command),
    httpGet && `GET ${scheme.toLowerCase()}://${host}:${port}${path}`,
    tcpSocket && `TCP ${tcpSocket.host ?? ''}:${tcpSocket.port}`,
    general({ ...httpRest, ...rest }),
    chips([
      `delay ${initialDelaySeconds}s`,
      `period ${periodSeconds}s`,
      `timeout ${timeoutSeconds}s`,
      `fails after ${failureThreshold}`,
      `passes after ${successThreshold}`,
    ]),
  ]);
}

function stateOf({ running, waiting, terminated }: NonNullable<ContainerStatus['state']> = {}): Value {
  if (running) return words(['Running since', general(running.startedAt)]);
  if (waiting) return lines([`Waiting: ${waiting.reason}`, waiting.message]);
  if (!terminated) return undefined;
  const { reason = 'Error', exitCode, containerID: _, ...rest } = terminated;
  return lines([`Terminated: ${reason}, exit code ${exitCode}`, general(rest)]);
}

function containerOf(container: Container, status: ContainerStatus | undefined, health: Health | undefined): Value {
  const { name, image, command, args, ports, env, envFrom, volumeMounts, resources, ...others } = container;
  const { startupProbe, readinessProbe, livenessProbe, ...remaining } = others;
  const { imagePullPolicy, terminationMessagePath, terminationMessagePolicy, ...rest } = remaining;
  const { name: _, state: now, lastState, restartCount, ...reported } = status ?? {};
  const named = {
    State: stateOf(now),
    'Last state': stateOf(lastState),
    Restarts: general(restartCount),
    Command: commandOf(command),
    Arguments: commandOf(args),
    Ports: chips(
      ports?.map(({ name, containerPort, protocol, hostIP = '', hostPort }) =>
        [name, `${containerPort}/${protocol}`, hostPort && `on the host ${hostIP}:${hostPort}`]
          .filter(Boolean)
          .join(' '),
      ),
    ),
    Requests: general(resources?.requests, 'requests'),
    Limits: general(resources?.limits, 'limits'),
    Startup: probeOf(startupProbe),
    Readiness: probeOf(readinessProbe),
    Liveness: probeOf(livenessProbe),
    'Variables from': lines(
      envFrom?.map(({ secretRef, configMapRef, ...more }) =>
        words([sourceOf('Secret', secretRef), sourceOf('ConfigMap', configMapRef), options(more)]),
      ),
    ),
    Variables: table(env?.map((variable) => ({ Name: variable.name, Value: variableOf(variable) }))),
    Mounts: lines(
      volumeMounts?.map(({ name, mountPath, ...more }) => words([`${mountPath} from ${name}`, options(more)])),
    ),
  };
  return lines([
    heading([name, image, state(health)]),
    fields(named, { claims: resources?.claims, ...rest }),
    fold('More', general({ imagePullPolicy, terminationMessagePath, terminationMessagePolicy, ...reported })),
  ]);
}

function volumeOf({ name, ...sources }: Volume): Field {
  const { configMap, secret, persistentVolumeClaim } = sources;
  const [type = '', source = {}] = Object.entries(sources)[0] ?? [];
  if (Object.values(source).some((each) => typeof each === 'object')) return [name, fold(type, general(source))];
  const { name: mapName, secretName, claimName, ...rest } = { ...configMap, ...secret, ...persistentVolumeClaim };
  const target = link('ConfigMap', mapName) ?? link('Secret', secretName) ?? link('PersistentVolumeClaim', claimName);
  return [name, words([type, target, options(target ? rest : source)])];
}

function describeSpec(
  spec: PodSpec | undefined,
  statuses: readonly ContainerStatus[] = [],
  isOld = false,
): Description {
  const { initContainers, containers, ephemeralContainers, volumes, serviceAccount: _, ...rest } = spec ?? {};
  const statusOf = ({ name }: Container) => statuses.find((status) => status.name === name);
  const all = (list: readonly Container[] = [], isEphemeral = false): Value =>
    boxes(
      list.map((container) => {
        const status = statusOf(container);
        // An ephemeral container never becomes ready.
        const health = status && containerHealth({ ...status, ready: status.ready || isEphemeral });
        return containerOf(container, status, isOld ? unknownHealth : health);
      }),
    );
  const sections = {
    Containers: all(containers),
    'Init containers': all(initContainers),
    'Debug containers': all(ephemeralContainers as readonly Container[] | undefined, true),
    Volumes: fields(Object.fromEntries(volumes?.map(volumeOf) ?? [])),
  };
  return { sections, rest };
}

export function describePod({ spec, status = {}, ...pod }: Pod): Description {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [], ...reported } = status;
  const { sections, rest } = describeSpec(
    spec,
    [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses],
    isUnreported({ ...pod, spec, status }),
  );
  return { sections, rest: { ...pod, spec: rest, status: reported } };
}

export function describeTemplate({ template, ...others }: Pick<PodTemplate, 'template'>): Description {
  const { sections, rest } = describeSpec(template?.spec);
  return { sections: { ...sections, 'Pod template': general({ ...template?.metadata, ...rest }) }, rest: others };
}

const ownedBy = <T extends ApiObject>(owner: ApiObject, objects: readonly T[]): readonly T[] =>
  objects.filter(({ metadata }) => metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid));

/** For all kinds with `spec.template`. */
export function describeWorkload(workload: Deployment): Description {
  const { namespace } = workload.metadata;
  const { sections, rest: spec } = describeTemplate(workload.spec);
  const revisionOf = ({ metadata }: ReplicaSet) => metadata.annotations?.['deployment.kubernetes.io/revision'];
  const ReplicaSets = lookup<ReplicaSet>(['replicasets.apps'], { namespace }, (sets) =>
    table(
      ownedBy(workload, sets)
        .toSorted((a, b) => Number(revisionOf(b)) - Number(revisionOf(a)))
        .map((set) => ({
          Revision: revisionOf(set),
          Name: linkTo(set),
          Pods: `${set.status?.replicas ?? 0} of ${set.spec.replicas}`,
        })),
    ),
  );
  const Pods = lookup<Pod>(['pods'], { namespace }, (pods) => {
    const phases = Map.groupBy(ownedBy(workload, pods), ({ status }) => status?.phase);
    return chips([...phases].map(([phase, { length }]) => `${length} ${phase}`));
  });
  return {
    sections: { ...sections, ...(workload.kind === 'Deployment' ? { ReplicaSets } : { Pods }) },
    rest: { ...workload, spec },
  };
}

export function describeCronJob({ spec: { jobTemplate, ...spec }, ...cronJob }: CronJob): Description {
  const { sections, rest } = describeTemplate(jobTemplate.spec ?? {});
  return {
    sections: { ...sections, 'Job template': general({ ...jobTemplate.metadata, ...rest }) },
    rest: { ...cronJob, spec },
  };
}
