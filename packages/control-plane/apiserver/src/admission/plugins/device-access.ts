import { forbiddenText, semanticEqual } from '@trireme/api-machinery';
import { namespaces, resourceclaims, resourceclaimtemplates } from '@trireme/schema/resources';
import type { AllocationResult, ResourceClaim, ResourceClaimTemplate } from '@trireme/schema/types/resource/v1';
import type { Authorizer, ResourceAttributes } from '../../authz/authorizer.ts';
import type { ObjectStore } from '../../store/object-store.ts';
import { type AdmissionPlugin, type AdmissionRequest, refused, writesOf } from '../admission.ts';

const adminLabel = 'resource.kubernetes.io/admin-access';
const nodeNameKey = 'authentication.kubernetes.io/node-name';

const createsClaim = writesOf(resourceclaims, 'CREATE');
const createsTemplate = writesOf(resourceclaimtemplates, 'CREATE');
const updatesStatus: AdmissionPlugin['handles'] = ({ kind, subresource }) =>
  subresource === 'status' && kind.ref.group === resourceclaims.group && kind.ref.resource === resourceclaims.resource;

/**
 * Allows administrative access to devices only in namespaces with a label. Schedulers need the permission to bind
 * claims, and drivers the permission to report the state of their devices.
 */
export function deviceAccess(store: ObjectStore, authorizer: Authorizer): AdmissionPlugin {
  return {
    name: 'DeviceAccess',
    handles: (request) => createsClaim(request) || createsTemplate(request) || updatesStatus(request),
    async validate(request) {
      const field = adminField(request);
      if (field !== undefined && !(await isAdminNamespace(store, request.namespace))) {
        const why = `admin access to devices requires the \`${adminLabel}: true\` label on the containing namespace`;
        throw refused(request, field, why);
      }
      if (!updatesStatus(request)) return;
      await mustBeAllowedToBind(authorizer, request);
      await mustBeAllowedToReport(authorizer, request);
    },
  };
}

/** The first field that asks for administrative access. Undefined if there is none, or if it was granted before. */
function adminField(request: AdmissionRequest): string | undefined {
  if (updatesStatus(request)) {
    const indexIn = (claim: unknown): number =>
      (claim as ResourceClaim).status?.allocation?.devices?.results?.findIndex(({ adminAccess }) => adminAccess) ?? -1;
    const i = indexIn(request.object);
    return i < 0 || indexIn(request.old) >= 0 ? undefined : `status.allocation.devices.results[${i}].adminAccess`;
  }
  const { spec } = createsTemplate(request)
    ? (request.object as ResourceClaimTemplate).spec
    : (request.object as ResourceClaim);
  const i = spec.devices?.requests?.findIndex(({ exactly }) => exactly?.adminAccess) ?? -1;
  return i < 0 ? undefined : `spec.devices.requests[${i}].adminAccess`;
}

async function isAdminNamespace(store: ObjectStore, name: string): Promise<boolean> {
  const found = store.cached(namespaces, undefined, name) ?? (await store.read(namespaces, undefined, name));
  return found?.object.metadata.labels?.[adminLabel] === 'true';
}

/** The reason why the user may do none of `verbs`. Undefined if one is allowed. */
async function denial(
  authorizer: Authorizer,
  { user }: AdmissionRequest,
  verbs: readonly string[],
  place: Pick<ResourceAttributes, 'subresource' | 'namespace' | 'name'>,
): Promise<string | undefined> {
  const resource = { group: resourceclaims.group, resource: resourceclaims.resource, ...place };
  const ask = async (verb: string) => ({ verb, ...(await authorizer.authorize({ user, verb, resource })) });
  const verdicts = await Promise.all(verbs.map(ask));
  const [first] = verdicts;
  if (!first || verdicts.some(({ allowed }) => allowed)) return undefined;
  const name = place.name === '' ? '' : `"${place.name}" `;
  const text = forbiddenText({ user: user.name, verb: first.verb, resource }, first.reason);
  return `resourceclaims.resource.k8s.io ${name}is forbidden: ${text}`;
}

async function mustBeAllowedToBind(authorizer: Authorizer, request: AdmissionRequest): Promise<void> {
  const [status, old] = [(request.object as ResourceClaim).status, (request.old as ResourceClaim).status];
  if (semanticEqual([status?.allocation, status?.reservedFor], [old?.allocation, old?.reservedFor])) return;
  const why = await denial(authorizer, request, ['update'], { subresource: 'binding', namespace: '', name: '' });
  if (why === undefined) return;
  const needed = 'resource="resourceclaims/binding", verb="update" permission';
  const message = `changing status.allocation or status.reservedFor requires ${needed}: ${why}`;
  throw refused(request, 'status.allocation', message);
}

async function mustBeAllowedToReport(authorizer: Authorizer, request: AdmissionRequest): Promise<void> {
  const [status, old] = [(request.object as ResourceClaim).status, (request.old as ResourceClaim).status];
  if (!status?.allocation) return;
  const [devices, before] = [status.devices ?? [], old?.devices ?? []];
  const isIn = (list: typeof devices, device: (typeof devices)[number]): boolean =>
    list.some((other) => semanticEqual(other, device));
  const changed = [...devices.filter((each) => !isIn(before, each)), ...before.filter((each) => !isIn(devices, each))];
  const node = nodeOf(status.allocation);
  const isOnNode = node !== undefined && request.user.extra?.[nodeNameKey]?.includes(node);
  const verbs = [...(isOnNode ? ['associated-node:update'] : []), 'arbitrary-node:update'];
  for (const driver of new Set(changed.map((device) => device.driver).sort())) {
    const place = { subresource: 'driver', namespace: request.namespace, name: driver };
    const why = await denial(authorizer, request, verbs, place);
    if (why === undefined) continue;
    const needed = `resource="resourceclaims/driver", verb="[${verbs.join(' ')}]" permission`;
    throw refused(request, 'status.devices', `changing status.devices requires ${needed}: ${why}`);
  }
}

/** The node that the devices are on, if the allocation names exactly one. */
function nodeOf({ nodeSelector }: AllocationResult): string | undefined {
  const [term, ...others] = nodeSelector?.nodeSelectorTerms ?? [];
  const [field, ...more] = term?.matchFields ?? [];
  const isOne = others.length === 0 && more.length === 0 && !term?.matchExpressions?.length;
  return isOne && field?.key === 'metadata.name' && field.values?.length === 1 ? field.values[0] : undefined;
}
