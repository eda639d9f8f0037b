import type { FieldError } from '@trireme/api-machinery';
import {
  configMapKeyErrors,
  dnsLabelErrors,
  dnsSubdomainErrors,
  type FieldPath,
  fieldErrors,
  objectNameErrors,
  qualifiedNameErrors,
  relaxedEnvNameErrors,
} from '@trireme/api-machinery';
import type {
  ConfigMapKeySelector,
  EnvFromSource,
  EnvVar,
  EnvVarSource,
  FileKeySelector,
  ObjectFieldSelector,
  PodSpec,
  ResourceFieldSelector,
} from '@trireme/schema/types/core/v1';
import { type Findings, mustBeSet, mustBeSetAndFit, mustFit, mustFitIfSet, mustNotStepBack } from '../field-rules.ts';
import { allContainers } from './all-containers.ts';

/** The pod fields that env variables and downwardAPI volumes can read, without those that need a key. */
const knownFieldPaths: ReadonlySet<string> = new Set([
  'metadata.annotations',
  'metadata.labels',
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
  'spec.nodeName',
  'spec.restartPolicy',
  'spec.schedulerName',
  'spec.serviceAccountName',
  'status.hostIP',
  'status.hostIPs',
  'status.phase',
  'status.podIP',
  'status.podIPs',
]);

const envFieldPaths = [
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
  'spec.nodeName',
  'spec.serviceAccountName',
  'status.hostIP',
  'status.hostIPs',
  'status.podIP',
  'status.podIPs',
];

const containerResources = [
  'limits.cpu',
  'limits.ephemeral-storage',
  'limits.memory',
  'requests.cpu',
  'requests.ephemeral-storage',
  'requests.memory',
];

const sizeDivisors = ['1', '1k', '1M', '1G', '1T', '1P', '1E', '1Ki', '1Mi', '1Gi', '1Ti', '1Pi', '1Ei'];

/** Checks a reference to a field of the pod. `allowed` lists the fields that env variables or volumes support. */
export function* validateFieldRef(ref: ObjectFieldSelector, path: FieldPath, allowed: readonly string[]): Findings {
  if (!ref.apiVersion || !ref.fieldPath) {
    yield fieldErrors.required(path.child(ref.apiVersion ? 'fieldPath' : 'apiVersion'));
    return;
  }
  const unconverted = (reason: string): FieldError =>
    fieldErrors.invalid(path.child('fieldPath'), ref.fieldPath, `error converting fieldPath: ${reason}`);
  const subscripted = /^([^[]+)\['(.*)'\]$/.exec(ref.fieldPath);
  const name = ref.fieldPath === 'spec.host' ? 'spec.nodeName' : ref.fieldPath;
  if (ref.apiVersion !== 'v1') yield unconverted(`unsupported pod version: ${ref.apiVersion}`);
  else if (subscripted) {
    const [, field = '', key = ''] = subscripted;
    if (field === 'metadata.annotations') yield* mustFit(qualifiedNameErrors, path, key.toLowerCase());
    else if (field === 'metadata.labels') yield* mustFit(qualifiedNameErrors, path, key);
    else yield unconverted(`field label does not support subscript: ${ref.fieldPath}`);
  } else if (!knownFieldPaths.has(name)) {
    yield unconverted(`field label not supported: ${ref.fieldPath}`);
  } else if (!allowed.includes(name)) {
    yield fieldErrors.notSupported(path.child('fieldPath'), ref.fieldPath, allowed);
  }
}

/** Checks a reference to a container's resource. In a volume it must name the container. */
export function* validateResourceFieldRef(ref: ResourceFieldSelector, path: FieldPath, ofVolume: boolean): Findings {
  if (ofVolume && !ref.containerName) {
    yield fieldErrors.required(path.child('containerName'));
  } else if (!ref.resource) {
    yield fieldErrors.required(path.child('resource'));
  } else if (!containerResources.includes(ref.resource) && !/^(limits|requests)\.hugepages-/.test(ref.resource)) {
    yield fieldErrors.notSupported(path.child('resource'), ref.resource, containerResources);
  }
  yield* validateDivisor(ref, path);
}

function* validateDivisor({ resource = '', divisor }: ResourceFieldSelector, path: FieldPath): Findings {
  if (divisor === undefined || divisor === '' || divisor === '0') return;
  const name = /^(?:limits|requests)\.(cpu|memory|ephemeral-storage|hugepages-.*)$/.exec(resource)?.[1];
  if (name === undefined) return;
  const allowed = name === 'cpu' ? ['1m', '1'] : sizeDivisors;
  if (allowed.includes(divisor)) return;
  const list = name === 'cpu' ? '1m and 1' : sizeDivisors.join(', ');
  const called = name.startsWith('hugepages-')
    ? 'hugepages'
    : name === 'ephemeral-storage'
      ? 'local ephemeral storage'
      : name;
  const message = `only divisor's values ${list} are supported with the ${called} resource`;
  yield fieldErrors.invalid(path.child('divisor'), resource, message);
}

function* validateKeyRef(ref: ConfigMapKeySelector, path: FieldPath): Findings {
  yield* mustFit(dnsSubdomainErrors, path.child('name'), ref.name ?? '');
  yield* mustBeSetAndFit(configMapKeyErrors, path.child('key'), ref.key);
}

function* validateFileRef({ key, volumeName, path: file = '' }: FileKeySelector, path: FieldPath): Findings {
  yield* mustBeSetAndFit(relaxedEnvNameErrors, path.child('key'), key);
  yield* mustBeSetAndFit(dnsLabelErrors, path.child('volumeName'), volumeName);
  yield* mustBeSet(path.child('path'), file);
  yield* mustNotStepBack(path.child('path'), file);
}

/** Files with variables must be in an emptyDir of the pod. */
export function* validateEnvFileVolumes(spec: PodSpec, path: FieldPath): Findings {
  const volumes = new Map(spec.volumes?.map((volume) => [volume.name, volume]));
  for (const [{ env = [] }, item] of allContainers(spec, path)) {
    for (const [i, { valueFrom }] of env.entries()) {
      if (!valueFrom?.fileKeyRef) continue;
      const { volumeName = '' } = valueFrom.fileKeyRef;
      const field = item.child('env').index(i).child('valueFrom', 'fileKeyRef', 'volumeName');
      const volume = volumes.get(volumeName);
      if (!volume) yield fieldErrors.notFound(field, volumeName);
      else if (!volume.emptyDir)
        yield fieldErrors.invalid(field, volumeName, 'referenced volume must be of type emptyDir');
    }
  }
}

function* validateValueFrom(env: EnvVar, source: EnvVarSource, path: FieldPath): Findings {
  if (source.fieldRef) yield* validateFieldRef(source.fieldRef, path.child('fieldRef'), envFieldPaths);
  if (source.resourceFieldRef) {
    yield* validateResourceFieldRef(source.resourceFieldRef, path.child('resourceFieldRef'), false);
  }
  if (source.configMapKeyRef) yield* validateKeyRef(source.configMapKeyRef, path.child('configMapKeyRef'));
  if (source.secretKeyRef) yield* validateKeyRef(source.secretKeyRef, path.child('secretKeyRef'));
  if (source.fileKeyRef) yield* validateFileRef(source.fileKeyRef, path.child('fileKeyRef'));
  const sources = Object.values(source).filter((value) => value !== undefined).length;
  if (sources === 0) {
    const message =
      'must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`';
    yield fieldErrors.invalid(path, '', message);
  } else if (env.value) yield fieldErrors.invalid(path, '', 'may not be specified when `value` is not empty');
  else if (sources > 1) yield fieldErrors.invalid(path, '', 'may not have more than one field specified at a time');
}

export function* validateEnv(env: readonly EnvVar[], path: FieldPath): Findings {
  for (const [i, variable] of env.entries()) {
    yield* mustBeSetAndFit(relaxedEnvNameErrors, path.index(i).child('name'), variable.name);
    if (variable.valueFrom) {
      yield* validateValueFrom(variable, variable.valueFrom, path.index(i).child('valueFrom'));
    }
  }
}

/** As upstream, the name may end with a dash. */
const sourceNameErrors = (name: string): readonly string[] => objectNameErrors('dns-subdomain', name, true);

export function* validateEnvFrom(sources: readonly EnvFromSource[], path: FieldPath): Findings {
  for (const [i, source] of sources.entries()) {
    yield* mustFitIfSet(relaxedEnvNameErrors, path.index(i).child('prefix'), source.prefix);
    const refs = (['configMapRef', 'secretRef'] as const).filter((name) => source[name] !== undefined);
    for (const name of refs) {
      yield* mustBeSetAndFit(sourceNameErrors, path.index(i).child(name, 'name'), source[name]?.name);
    }
    if (refs.length === 0) yield fieldErrors.invalid(path, '', 'must specify one of: `configMapRef` or `secretRef`');
    else if (refs.length > 1) {
      yield fieldErrors.invalid(path, '', 'may not have more than one field specified at a time');
    }
  }
}
