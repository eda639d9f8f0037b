import { dnsSubdomainErrors, statusErrors } from '@trireme/api-machinery';
import { fromHeaderValue } from '@trireme/base';
import { type Attributes, type Authorizer, forbidden, type ResourceAttributes } from '../authz/authorizer.ts';
import { extraOf, valuesOf, type WithHeaders } from './identity-headers.ts';
import { authenticatedGroup, mastersGroup, type UserInfo } from './user-info.ts';

const authenticationGroup = 'authentication.k8s.io';
const nodeNameKey = 'authentication.kubernetes.io/node-name';

/** A way to be allowed to act as another user. */
interface Mode {
  /** '' for the verb `impersonate`, which allows all requests of that user. */
  readonly name: string;
  fits(wanted: UserInfo, user: UserInfo): boolean;
}

const hasOnlyName = ({ uid, groups, extra = {} }: UserInfo): boolean =>
  !uid && groups.length === 0 && Object.keys(extra).length === 0;

/**
 * In upstream's order. All but the last need two permissions: `impersonate:MODE` for the user, and `impersonate-on:MODE:VERB`
 * for the request. https://kep.k8s.io/5284
 */
const modes: readonly Mode[] = [
  {
    name: 'associated-node',
    fits: (wanted, { name, extra }) =>
      hasOnlyName(wanted) &&
      accountOf(name) !== undefined &&
      extra?.[nodeNameKey]?.length === 1 &&
      extra[nodeNameKey][0] === nodeOf(wanted.name),
  },
  { name: 'arbitrary-node', fits: (wanted) => hasOnlyName(wanted) && nodeOf(wanted.name) !== undefined },
  { name: 'serviceaccount', fits: (wanted) => hasOnlyName(wanted) && accountOf(wanted.name) !== undefined },
  { name: 'user-info', fits: ({ name }) => nodeOf(name) === undefined && accountOf(name) === undefined },
  { name: '', fits: () => true },
];

/** Returns the user that the request impersonates, or its own user. Throws 403 if that user may not impersonate. */
export async function impersonate(
  received: WithHeaders,
  request: Attributes,
  authorizer: Authorizer,
): Promise<UserInfo> {
  const wanted = wantedUser(received);
  if (!wanted) return request.user;
  let refusal: (() => Error) | undefined;
  for (const mode of modes.filter(({ fits }) => fits(wanted, request.user))) {
    const refused = await refusalOf(mode, wanted, request, authorizer);
    if (!refused) return withGroups(mode, wanted);
    refusal ??= refused;
  }
  throw refusal?.();
}

/** The user in the headers, as the client wrote it. */
function wantedUser(received: WithHeaders): UserInfo | undefined {
  const { headers } = received;
  if (!Object.keys(headers).some((header) => header.startsWith('impersonate-'))) return undefined;
  const name = fromHeaderValue(headers['impersonate-user'] ?? '');
  const groups = valuesOf(received, 'impersonate-group');
  const uid = headers['impersonate-uid'] && fromHeaderValue(headers['impersonate-uid']);
  const extra = extraOf(received, 'impersonate-extra-');
  if (name) return { name, groups, uid, extra };
  const parts = [groups.length > 0 && 'groups', uid && 'a uid', Object.keys(extra).length > 0 && 'extra fields'];
  const named = parts.filter(Boolean).join(', ');
  if (named === '') return undefined;
  throw statusErrors.badRequest(`requested ${named} without impersonating a user name`);
}

/** The error for the first missing permission. Undefined if the mode allows the impersonation. */
async function refusalOf(
  mode: Mode,
  wanted: UserInfo,
  request: Attributes,
  authorizer: Authorizer,
): Promise<(() => Error) | undefined> {
  for (const attributes of permissions(mode, wanted, request)) {
    const isMasters = mode.name !== '' && attributes.resource?.name === mastersGroup;
    const reason = 'impersonating the system:masters group is not allowed';
    const verdict = isMasters ? { allowed: false, reason } : await authorizer.authorize(attributes);
    if (!verdict.allowed) return () => forbidden(attributes, verdict);
  }
  return undefined;
}

function* permissions({ name: mode }: Mode, wanted: UserInfo, request: Attributes): Generator<Attributes> {
  const { user } = request;
  if (mode !== '') yield { ...request, verb: `impersonate-on:${mode}:${request.verb}` };
  const verb = mode === '' ? 'impersonate' : `impersonate:${mode}`;
  const toActAs = (resource: Partial<ResourceAttributes>): Attributes => {
    const group = mode === '' ? '' : authenticationGroup;
    return { user, verb, resource: { group, resource: '', subresource: '', namespace: '', name: '', ...resource } };
  };
  const account = accountOf(wanted.name);
  const node = mode === '' ? undefined : nodeOf(wanted.name);
  if (account) yield toActAs({ resource: 'serviceaccounts', ...account });
  // A requester can impersonate only its associated node, so the permission names no specific node.
  else if (node) yield toActAs({ resource: 'nodes', name: mode === 'associated-node' ? '*' : node });
  else yield toActAs({ resource: 'users', name: wanted.name });
  if (wanted.uid) yield toActAs({ group: authenticationGroup, resource: 'uids', name: wanted.uid });
  for (const name of wanted.groups) yield toActAs({ resource: 'groups', name });
  for (const [key, values] of Object.entries(wanted.extra ?? {})) {
    const extra = { group: authenticationGroup, resource: 'userextras', subresource: key };
    for (const name of values) yield toActAs({ ...extra, name });
  }
}

/** Service accounts and nodes have fixed groups. Every user has one for being authenticated or not. */
function withGroups(mode: Mode, wanted: UserInfo): UserInfo {
  const account = accountOf(wanted.name);
  const fixed = account
    ? ['system:serviceaccounts', `system:serviceaccounts:${account.namespace}`]
    : mode.name !== '' && nodeOf(wanted.name)
      ? ['system:nodes']
      : [];
  const groups = wanted.groups.length > 0 ? wanted.groups : fixed;
  const unauthenticated = 'system:unauthenticated';
  const own = wanted.name === 'system:anonymous' ? unauthenticated : authenticatedGroup;
  return { ...wanted, groups: groups.includes(own) || groups.includes(unauthenticated) ? groups : [...groups, own] };
}

function accountOf(user: string): { readonly namespace: string; readonly name: string } | undefined {
  const [, namespace, name] = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(user) ?? [];
  return namespace && name ? { namespace, name } : undefined;
}

function nodeOf(user: string): string | undefined {
  const [, name] = /^system:node:(.+)$/.exec(user) ?? [];
  return name && dnsSubdomainErrors(name).length === 0 ? name : undefined;
}
