import { dayText, isStatus, setCondition, timeText, tokenTracking } from '@trireme/api-machinery';
import { cidrAddressAt, formatCidr, getOwn, ipFamilyOf, messageOf, parseCidr, splitRanges } from '@trireme/base';
import { builtInStorageClasses, defaultFlowControl, type Kind, systemPriorityClasses } from '@trireme/kinds';
import { type Logger, sleep, type Time } from '@trireme/ports';
import { type ApiObject, apiVersionOf } from '@trireme/schema';
import type { ServiceCIDR } from '@trireme/schema/types/networking/v1';
import { mastersGroup, type UserInfo } from '../auth/user-info.ts';
import type { ApiCatalogue } from '../catalogue/api-catalogue.ts';
import type { Registry } from '../registry/registry.ts';
import type { WriteContext } from '../registry/write-request.ts';
import { defaultRbacObjects } from './rbac-objects.ts';
import { reconciledFlowControl } from './reconcile-flow-control.ts';
import { reconciledRbac } from './reconcile-rbac.ts';

const systemUser: UserInfo = { name: 'system:apiserver', groups: [mastersGroup] };

export interface BootstrapDeps {
  readonly registry: Registry;
  readonly catalogue: ApiCatalogue;
  readonly time: Time;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

export interface BootstrapOptions {
  readonly serviceCidr: string;
  /** The port of the server, which Service default/kubernetes forwards to. */
  readonly securePort: number;
  /** Default roles keep the rules that only the first release needs. */
  readonly keepsFormerRules: boolean;
}

const systemNamespaces = ['default', 'kube-system', 'kube-public', 'kube-node-lease'];

/**
 * Creates the default objects of a cluster if they are missing, and extends default roles to those of this version.
 * Several members may do this at once. Retries until it succeeds or `signal` aborts.
 */
export async function bootstrap(deps: BootstrapDeps, options: BootstrapOptions): Promise<void> {
  const create = async (objects: readonly object[]): Promise<void> => {
    await Promise.all(
      (objects as readonly ApiObject[]).map((object) => ensureObject(deps, object, changeOf(object, options))),
    );
  };
  await create(systemNamespaces.map(namespaceObject));
  const serviceCidr = defaultServiceCidr(options.serviceCidr) as ApiObject;
  // At the same time, so that the store syncs its disk only a few times for all of them.
  await create([
    kubernetesService(options),
    ...defaultRbacObjects(),
    ...systemPriorityClasses,
    ...builtInStorageClasses,
    trackingConfigMap(deps.time),
    ...defaultFlowControl,
    serviceCidr,
  ]);
  await ensureObject(deps, serviceCidr, (current) => withReadyCondition(current, deps.time.now()), 'status');
}

export function bootstrapContext(): WriteContext {
  return { user: systemUser, warnings: [], fieldManager: 'kube-apiserver' };
}

/**
 * Creates an object if it is missing, and otherwise changes it with `change`. Retries until it succeeds. A subresource,
 * such as 'status', can only be changed.
 */
export async function ensureObject(
  deps: BootstrapDeps,
  object: ApiObject,
  change: ((current: ApiObject) => ApiObject) | undefined,
  subresource = '',
): Promise<void> {
  const kind = kindOf(deps.catalogue, object);
  if (!kind) return;
  const context = bootstrapContext();
  const { name = '', namespace = '' } = object.metadata;
  while (!deps.signal.aborted) {
    try {
      if (change) {
        const createMissing = subresource === '' ? () => object : undefined;
        await deps.registry.update({ kind, namespace, name, subresource, context, change, createMissing });
      } else await deps.registry.create({ kind, namespace, object, context, onlyIfMissing: true });
      return;
    } catch (error) {
      // Another member has created it. If that member is older, the next start of this one adds new rules.
      if (isStatus(error, 'AlreadyExists')) return;
      const fields = { kind: object.kind, name, error: messageOf(error) };
      deps.logger.log('warn', 'could not create a default object, retrying', fields);
    }
    await sleep(deps.time, 1000, deps.signal);
  }
}

/** How a new version updates its default objects. All others belong to the cluster's users once they exist. */
const updates: Readonly<
  Record<string, (current: ApiObject, wanted: ApiObject, keepsFormerRules: boolean) => ApiObject>
> = {
  ClusterRole: reconciledRbac,
  ClusterRoleBinding: reconciledRbac,
  Role: reconciledRbac,
  RoleBinding: reconciledRbac,
  FlowSchema: reconciledFlowControl,
  PriorityLevelConfiguration: reconciledFlowControl,
  ServiceCIDR: extendedServiceCidr,
};

function changeOf(
  object: ApiObject,
  { keepsFormerRules }: BootstrapOptions,
): ((current: ApiObject) => ApiObject) | undefined {
  const update = getOwn(updates, object.kind);
  return update && ((current) => update(current, object, keepsFormerRules));
}

export function kindOf({ kinds }: ApiCatalogue, { apiVersion, kind }: ApiObject): Kind | undefined {
  return kinds.find(({ ref }) => ref.kind === kind && apiVersionOf(ref) === apiVersion);
}

function namespaceObject(name: string): ApiObject {
  return { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
}

/** Tells since when the server records the use of tokens in Secrets. */
function trackingConfigMap(time: Time): ApiObject {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { ...tokenTracking.configMap },
    data: { since: dayText(time.now()) },
  } as ApiObject;
}

function kubernetesService({ serviceCidr, securePort }: BootstrapOptions): ApiObject {
  const [primary = ''] = splitRanges(serviceCidr);
  const clusterIP = cidrAddressAt(parseCidr(primary), 1);
  const spec = {
    type: 'ClusterIP',
    clusterIP,
    clusterIPs: [clusterIP],
    ipFamilies: [ipFamilyOf(clusterIP)],
    ipFamilyPolicy: 'SingleStack',
    sessionAffinity: 'None',
    ports: [{ name: 'https', port: 443, protocol: 'TCP', targetPort: securePort }],
  };
  const labels = { component: 'apiserver', provider: 'kubernetes' };
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'kubernetes', namespace: 'default', labels },
    spec,
  } as ApiObject;
}

/** The ServiceCIDR with the ranges of the server. */
function defaultServiceCidr(ranges: string): ServiceCIDR {
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'ServiceCIDR',
    metadata: { name: 'kubernetes' },
    spec: { cidrs: splitRanges(ranges).map((range) => formatCidr(parseCidr(range))) },
  };
}

/** Adds the second range of a server that has become dual-stack. Other changes of the ranges are not allowed. */
function extendedServiceCidr(current: ApiObject, wanted: ApiObject): ApiObject {
  const { cidrs: before = [] } = (current as ServiceCIDR).spec;
  const { cidrs = [] } = (wanted as ServiceCIDR).spec;
  const gainsFamily = before.length === 1 && cidrs.length === 2 && before[0] === cidrs[0];
  return gainsFamily ? ({ ...current, spec: { cidrs } } as ApiObject) : current;
}

/** The server always uses its own range, so the condition is true from the start. */
function withReadyCondition(object: ApiObject, nowMs: number): ApiObject {
  const { status } = object as ServiceCIDR;
  const ready = { type: 'Ready', status: 'True', reason: '', message: 'Kubernetes default Service CIDR is ready' };
  const nowIso = timeText(nowMs);
  const conditions = setCondition(status?.conditions, { ...ready, lastTransitionTime: nowIso }, nowIso);
  return conditions === status?.conditions ? object : ({ ...object, status: { ...status, conditions } } as ApiObject);
}
