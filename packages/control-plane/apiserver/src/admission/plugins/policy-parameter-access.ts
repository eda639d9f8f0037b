import { goPrint, semanticEqual } from '@trireme/api-machinery';
import { parseGvk } from '@trireme/schema';
import {
  mutatingadmissionpolicies,
  mutatingadmissionpolicybindings,
  validatingadmissionpolicies,
  validatingadmissionpolicybindings,
} from '@trireme/schema/resources';
import type {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  ParamKind,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from '@trireme/schema/types/admissionregistration/v1';
import { mastersGroup, type UserInfo } from '../../auth/user-info.ts';
import type { Authorizer, ResourceAttributes } from '../../authz/authorizer.ts';
import type { ApiCatalogue } from '../../catalogue/api-catalogue.ts';
import type { ObjectStore } from '../../store/object-store.ts';
import { type AdmissionPlugin, type AdmissionRequest, refused } from '../admission.ts';

type Policy = ValidatingAdmissionPolicy | MutatingAdmissionPolicy;
type Binding = ValidatingAdmissionPolicyBinding | MutatingAdmissionPolicyBinding;

export interface ParameterAccessDeps {
  readonly authorizer: Authorizer;
  readonly catalogue: Pick<ApiCatalogue, 'kinds'>;
  readonly store: ObjectStore;
}

const policyKinds = new Set([validatingadmissionpolicies.kind, mutatingadmissionpolicies.kind]);
const bindingKinds = new Set([validatingadmissionpolicybindings.kind, mutatingadmissionpolicybindings.kind]);

/**
 * Lets only users who may read the parameters of an admission policy refer to them. A policy could otherwise reveal
 * objects to its author, since its expressions read them with the rights of the server.
 */
export function policyParameterAccess(deps: ParameterAccessDeps): AdmissionPlugin {
  return {
    name: 'PolicyParameterAccess',
    handles: ({ operation, kind, subresource, user }) =>
      operation !== 'DELETE' &&
      subresource === '' &&
      kind.ref.group === validatingadmissionpolicies.group &&
      !user.groups.includes(mastersGroup),
    async validate(request) {
      if (policyKinds.has(request.kind.ref.kind)) await checkPolicy(deps, request);
      if (bindingKinds.has(request.kind.ref.kind)) await checkBinding(deps, request);
    },
  };
}

/** A user as Go prints it. */
function userText({ name, uid = '', groups, extra = {} }: UserInfo): string {
  return `&{${name} ${uid} [${groups.join(' ')}] ${goPrint(extra)}}`;
}

/** The resource of the parameters: '*' for every part that is unknown, so that the user needs the rights to all. */
function resourceOf({ catalogue }: ParameterAccessDeps, paramKind: ParamKind | undefined): ResourceAttributes {
  const gvk = paramKind && parseGvk(paramKind.apiVersion ?? '', paramKind.kind ?? '');
  const found = catalogue.kinds.find(
    ({ ref }) => ref.group === gvk?.group && ref.version === gvk.version && ref.kind === gvk.kind,
  );
  const all = { subresource: '', namespace: '*', name: '*' };
  return { ...all, group: gvk?.group ?? '*', resource: found?.ref.resource ?? '*' };
}

async function checkPolicy(deps: ParameterAccessDeps, request: AdmissionRequest): Promise<void> {
  const { user, object, old } = request;
  const { paramKind } = (object as Policy).spec;
  if (!paramKind || semanticEqual(paramKind, (old as Policy | undefined)?.spec.paramKind)) return;
  if ((await deps.authorizer.authorize({ user, verb: 'get', resource: resourceOf(deps, paramKind) })).allowed) return;
  const kind = `(kind=${paramKind.kind}, apiVersion=${paramKind.apiVersion})`;
  const why = `user ${userText(user)} must have "get" permission on all objects of the referenced paramKind ${kind}`;
  throw refused(request, 'spec.paramKind', why);
}

async function checkBinding(deps: ParameterAccessDeps, request: AdmissionRequest): Promise<void> {
  const { user, object, old, kind } = request;
  const { paramRef, policyName = '' } = (object as Binding).spec;
  const before = (old as Binding | undefined)?.spec;
  if (!paramRef || (semanticEqual(paramRef, before?.paramRef) && policyName === before?.policyName)) return;
  const isMutating = kind.ref.kind === mutatingadmissionpolicybindings.kind;
  const policies = isMutating ? mutatingadmissionpolicies : validatingadmissionpolicies;
  const policy = (await deps.store.read(policies, undefined, policyName))?.object as Policy | undefined;
  const verb = paramRef.name ? 'get' : 'list';
  const { name = '', namespace = '' } = paramRef;
  const resource = { ...resourceOf(deps, policy?.spec.paramKind), name, namespace };
  if ((await deps.authorizer.authorize({ user, verb, resource })).allowed) return;
  const who = `user ${userText(user)} does not have "${verb}" permission`;
  const why = policy
    ? `${who} on the object referenced by paramRef`
    : `unable to get policy ${policyName} to determine minimum required permissions and ${who} for all groups, versions and resources`;
  throw refused(request, 'spec.paramRef', why);
}
