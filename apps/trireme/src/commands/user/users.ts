import { isStatus, objectKey } from '@trireme/api-machinery';
import { CodedError } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import { randomSuffix } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { clusterrolebindings, clusterroles, namespaces, rolebindings } from '@trireme/schema/resources';
import type { ClusterRoleBinding, RoleBinding } from '@trireme/schema/types/rbac/v1';
import { type CertificateDeps, requestCertificate, type UserCertificate } from './request-certificate.ts';
import { bindingName, bindingOf, grantsTo, groupOf, type UserAccess, userOf, userSelector } from './user-binding.ts';

export interface UserRequest extends Pick<UserAccess, 'name' | 'role' | 'namespace'> {
  readonly days: number;
}

/** Creates the user. The cluster signs the certificate, and a role binding for its group grants the permissions. */
export async function createUser(deps: CertificateDeps, request: UserRequest): Promise<UserCertificate> {
  const { client, random } = deps;
  const { name, role, namespace, days } = request;
  const action = `create user "${name}"`;
  const [known] = (await listUsers(client)).filter((user) => user.name === name);
  if (known) {
    const next = `To replace the certificate or the role, remove the user first: ./trireme user remove ${name}`;
    throw new CodedError('user-exists', `${action}: the user exists, with the role ${known.role}. ${next}`);
  }
  const help = 'Choose view, edit, admin, cluster-admin, or one that ./trireme kubectl get clusterroles lists';
  await mustExist(client, clusterroles, role, `${action}: there is no ClusterRole "${role}". ${help}`);
  if (namespace !== undefined) {
    const create = `Create it first: ./trireme kubectl create namespace ${namespace}`;
    await mustExist(client, namespaces, namespace, `${action}: there is no namespace "${namespace}". ${create}`);
  }
  const group = groupOf(name, randomSuffix(random));
  const certificate = await requestCertificate(deps, { commonName: name, organizations: [group] }, days * 86_400);
  const binding = bindingOf({ name, role, namespace, group, expires: certificate.expires });
  await (namespace === undefined
    ? client.resource(clusterrolebindings).create(binding as ClusterRoleBinding)
    : client.resource(rolebindings).create(binding as RoleBinding));
  return certificate;
}

async function mustExist(client: ApiClient, ref: ResourceRef<ApiObject>, name: string, problem: string): Promise<void> {
  try {
    await client.resource(ref).get({ name });
  } catch (error) {
    if (isStatus(error, 'NotFound')) throw new CodedError('not-found', problem);
    throw error;
  }
}

/** By name. */
export async function listUsers(client: ApiClient): Promise<readonly UserAccess[]> {
  const bindings = await allBindings(client, userSelector);
  return bindings.map(userOf).sort((a, b) => (a.name < b.name ? -1 : 1));
}

async function allBindings(
  client: ApiClient,
  labelSelector?: string,
): Promise<readonly (ClusterRoleBinding | RoleBinding)[]> {
  const lists = await Promise.all([
    client.resource(clusterrolebindings).listAll({ labelSelector }),
    client.resource(rolebindings).listAll({ labelSelector }),
  ]);
  return lists.flatMap<ClusterRoleBinding | RoleBinding>(({ items }) => items);
}

export interface Removed {
  readonly user: UserAccess;
  /** Other bindings that still name the user: 'NAMESPACE/NAME', or 'NAME' for those of the whole cluster. */
  readonly otherBindings: readonly string[];
}

/** Removes the user's role. Permissions end at once, because the API server asks for them on each request. */
export async function removeUser(client: ApiClient, name: string): Promise<Removed> {
  const [user] = (await listUsers(client)).filter((each) => each.name === name);
  if (!user)
    throw new CodedError('no-user', `remove user "${name}": there is no such user. ./trireme user list prints all`);
  const target = { name: bindingName(name), namespace: user.namespace };
  await (user.namespace === undefined
    ? client.resource(clusterrolebindings).delete(target)
    : client.resource(rolebindings).delete(target));
  const left = (await allBindings(client)).filter((binding) => grantsTo(binding, user));
  const otherBindings = left.map(objectKey);
  return { user, otherBindings };
}
