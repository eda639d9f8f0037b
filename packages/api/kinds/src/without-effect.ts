import { type FieldPath, fieldPath } from '@trireme/api-machinery';
import { getOwn, rememberShared } from '@trireme/base';
import { builtinTypes, type TypeExpr } from '@trireme/schema';

/** Why a field has no effect, or a function that says so for some values or neighbours only. */
type Reason = string | ((owner: Readonly<Record<string, unknown>>) => string | false);

const alpha = 'it is an alpha feature of Kubernetes';
const windows = 'there are no Windows nodes';
const driverOnly = 'nodes do not mount this kind of volume. Use a CSI driver';

const all = (reason: Reason, names: string): Readonly<Record<string, Reason>> =>
  Object.fromEntries(names.split(' ').map((name) => [name, reason]));

/** Kubernetes itself warns of the other kinds that nodes do not mount. */
const unmounted =
  'awsElasticBlockStore azureDisk azureFile cinder fc flexVolume gcePersistentDisk portworxVolume vsphereVolume';
const iscsi = {
  chapAuthDiscovery: 'nodes log in without discovery',
  portals: 'nodes use only targetPortal',
  initiatorName: 'nodes refuse it. Use iscsiInterface',
};

/** The fields that are stored and that no component acts on, by their type. A test demands a decision for every other field. */
const fieldsWithoutEffect: Readonly<Record<string, Readonly<Record<string, Reason>>>> = {
  'api.batch.v1.JobSpec': { scheduling: alpha },
  'api.core.v1.ClusterTrustBundleProjection': { user: alpha },
  'api.core.v1.ConfigMapVolumeSource': { defaultUser: alpha },
  'api.core.v1.DownwardAPIVolumeFile': { user: alpha },
  'api.core.v1.DownwardAPIVolumeSource': { defaultUser: alpha },
  'api.core.v1.EmptyDirVolumeSource': { mode: alpha },
  'api.core.v1.GRPCAction': { mode: alpha },
  'api.core.v1.HTTPGetAction': { protocol: alpha },
  'api.core.v1.ISCSIPersistentVolumeSource': iscsi,
  'api.core.v1.ISCSIVolumeSource': iscsi,
  'api.core.v1.KeyToPath': { user: alpha },
  'api.core.v1.LocalVolumeSource': { fsType: 'nodes do not format local devices' },
  'api.core.v1.NodeSpec': {
    ...all('Kubernetes no longer uses it', 'configSource externalID'),
    podPreemptionPolicy: alpha,
  },
  'api.core.v1.PersistentVolumeSpec': {
    ...all(driverOnly, `${unmounted} flocker quobyte`),
    mountOptions: ({ local, hostPath }) =>
      (local ?? hostPath) !== undefined && 'local volumes keep the options of their disk',
  },
  'api.core.v1.PodCertificateProjection': { user: alpha },
  'api.core.v1.PodSecurityContext': {
    windowsOptions: windows,
    seLinuxChangePolicy: ({ seLinuxChangePolicy }) =>
      seLinuxChangePolicy === 'MountOption' && 'volumes are labelled file by file',
  },
  'api.core.v1.PodSpec': { evictionResponders: alpha },
  'api.core.v1.ProjectedVolumeSource': { defaultUser: alpha },
  'api.core.v1.SecretVolumeSource': { defaultUser: alpha },
  'api.core.v1.SecurityContext': { windowsOptions: windows },
  'api.core.v1.ServiceAccountTokenProjection': { user: alpha },
  'api.core.v1.Volume': all(driverOnly, unmounted),
  'api.core.v1.VolumeMount': { bindMountOptions: alpha },
};

export function noEffectWarning(place: FieldPath, reason: string): string {
  return `${place} has no effect in Trireme: ${reason}`;
}

/** A warning for each field of an object of this type that is set and has no effect. */
export function warningsOfIdleFields(typeId: string, object: object): readonly string[] {
  const walk = walkOf(typeId);
  if (!walk) return [];
  const found: Found[] = [];
  walk(object, found);
  return found.map(({ steps: [first, ...steps], reason }) => {
    const path = steps.reduce(
      (at, step) => (typeof step === 'number' ? at.index(step) : at.child(step)),
      fieldPath(String(first)),
    );
    return noEffectWarning(path, reason);
  });
}

/** Every pod is walked and few have a finding, so a path is built only on the way back from one. */
interface Found {
  readonly steps: (string | number)[];
  readonly reason: string;
}

type Walk = (value: unknown, found: Found[]) => void;

function walkInto(step: string | number, walk: Walk, value: unknown, found: Found[]): void {
  const before = found.length;
  walk(value, found);
  for (let i = before; i < found.length; i++) found[i]?.steps.unshift(step);
}

const walks = new Map<string, Walk | undefined>();

/** Undefined if no such field can be inside the type. */
function walkOf(typeId: string): Walk | undefined {
  if (walks.has(typeId)) return walks.get(typeId);
  // The types that contain themselves, such as schemas, have none of these fields.
  walks.set(typeId, undefined);
  const reasons = Object.entries(getOwn(fieldsWithoutEffect, typeId) ?? {});
  const inner = [...(builtinTypes.type(typeId)?.fields.values() ?? [])].flatMap(({ name, type }) => {
    const walk = name === 'status' ? undefined : walkOfExpr(type);
    return walk ? [{ name, walk: name === 'spec' ? onceIfShared(walk) : walk }] : [];
  });
  if (reasons.length + inner.length === 0) return undefined;
  const walk: Walk = (value, found) => {
    const owner = value as Readonly<Record<string, unknown>>;
    for (const [name, given] of reasons) {
      const reason = isSet(owner[name]) && (typeof given === 'string' ? given : given(owner));
      if (reason) found.push({ steps: [name], reason });
    }
    for (const each of inner) if (owner[each.name]) walkInto(each.name, each.walk, owner[each.name], found);
  };
  walks.set(typeId, walk);
  return walk;
}

function onceIfShared(walk: Walk): Walk {
  const foundIn = rememberShared((value: unknown) => {
    const found: Found[] = [];
    walk(value, found);
    return found;
  });
  return (value, found) => {
    for (const { steps, reason } of foundIn(value)) found.push({ steps: [...steps], reason });
  };
}

function walkOfExpr(type: TypeExpr): Walk | undefined {
  if (type.kind === 'named') return walkOf(type.typeId);
  const walk = type.kind === 'list' ? walkOfExpr(type.of) : undefined;
  if (!walk) return undefined;
  return (items, found) => {
    for (const [i, item] of (items as readonly unknown[]).entries()) if (item) walkInto(i, walk, item, found);
  };
}

/** Charts often write empty values, which ask for nothing. */
function isSet(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.keys(value).length > 0;
  return Boolean(value) || value === 0;
}
