import { type Authorize, authorizerValue, resourceAuthorizerValue } from '@trireme/cel';
import type { Kind } from '@trireme/kinds';
import type { ApiObject } from '@trireme/schema';
import type { UserInfo } from '../../auth/user-info.ts';
import type { Attributes, Verdict } from '../../authz/authorizer.ts';
import type { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionRequest } from '../admission.ts';
import { describeRequest } from '../webhooks/admission-review.ts';
import { convertObject } from '../webhooks/convert-object.ts';
import { isNamespace, namespaceOf } from '../webhooks/match-selectors.ts';

/** What expressions see of a request, as plain data. */
export interface RequestData {
  readonly object: object | null;
  readonly oldObject: object | null;
  readonly request: object;
  readonly namespaceObject: object | null | undefined;
  readonly params?: ApiObject | null | undefined;
  /** The subject and the default target of the authorizer. */
  readonly user: UserInfo;
  readonly target: Readonly<Record<'group' | 'resource' | 'subresource' | 'namespace' | 'name', string>>;
}

/** Collects the data of a request whose object has the form of `seenAs`. */
export async function requestData(
  store: Pick<ObjectStore, 'cached' | 'read'>,
  request: AdmissionRequest,
  seenAs: Kind,
): Promise<RequestData> {
  const { kind, subresource, namespace, name, object, old, user } = request;
  const { group, resource } = seenAs.ref;
  const seen = async (given: AdmissionRequest['object']) =>
    given && !request.objectKind ? await convertObject(given, kind, seenAs) : (given ?? null);
  const inNamespace = kind.ref.namespaced && !isNamespace(request);
  return {
    object: await seen(object),
    oldObject: await seen(old),
    request: describeRequest(request, seenAs),
    namespaceObject: inNamespace ? await namespaceOf(store, namespace) : null,
    user,
    target: { group, resource, subresource, namespace, name },
  };
}

type Ask = (attributes: Attributes) => Verdict;

/** The values of the names that expressions can use. */
export function inputsOf({ user, target, ...values }: RequestData, ask: Ask): Readonly<Record<string, unknown>> {
  const authorize = createAuthorize(ask, user);
  return {
    ...values,
    authorizer: authorizerValue(authorize),
    'authorizer.requestResource': resourceAuthorizerValue(authorize, target),
  };
}

function createAuthorize(ask: Ask, user: UserInfo): Authorize {
  return ({ verb, ...target }, serviceAccount) => {
    const subject = serviceAccount === undefined ? user : serviceAccountUser(serviceAccount);
    if ('path' in target) return ask({ user: subject, verb, path: target.path });
    return ask({ user: subject, verb, resource: target });
  };
}

function serviceAccountUser(account: string): UserInfo {
  const [namespace = '', name = ''] = account.split('/');
  return {
    name: `system:serviceaccount:${namespace}:${name}`,
    groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`, 'system:authenticated'],
  };
}
