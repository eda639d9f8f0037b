import { TtlCache } from '@trireme/async';
import { getOwn } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type { HttpRequest, HttpResponse, Peer, Time } from '@trireme/ports';
import { subjectaccessreviews, tokenreviews } from '@trireme/schema/resources';
import type { TokenReview, UserInfo } from '@trireme/schema/types/authentication/v1';
import type { SubjectAccessReview } from '@trireme/schema/types/authorization/v1';
import { callApi } from '../call-api.ts';
import { parsePath, textAnswer } from './http-answers.ts';

/** Client certificates that may use the whole API, also while the API server does not answer: by name or organization. */
export interface AllowedClients {
  readonly names: readonly string[];
  readonly organizations: readonly string[];
}

/** Returns the refusal of a request, or undefined if the client may send it. */
export type CheckAccess = (request: HttpRequest, peer: Peer) => Promise<HttpResponse | undefined>;

/** How long answers of the API server are reused. Upstream's defaults. */
export const keepMs = { user: 120_000, allowed: 300_000, denied: 30_000 };

/**
 * Identifies clients by their certificates or bearer tokens, and asks the API server for their rights on the subresources
 * of the node. Anonymous clients have none.
 */
export function createClientAccess(
  { client, time }: { readonly client: ApiClient; readonly time: Time },
  nodeName: string,
  allowed: AllowedClients,
): CheckAccess {
  const users = new TtlCache<UserInfo | undefined>(time, () => keepMs.user);
  const decisions = new TtlCache<boolean>(time, (isAllowed) => (isAllowed ? keepMs.allowed : keepMs.denied));

  const userOfToken = (token: string): Promise<UserInfo | undefined> =>
    users.get(token, async () => {
      const review: TokenReview = {
        apiVersion: 'authentication.k8s.io/v1',
        kind: 'TokenReview',
        metadata: { name: '' },
        spec: { token },
      };
      const { status } = await callApi(time, 'review a token', (signal) =>
        client.resource(tokenreviews).create(review, { signal }),
      );
      return status?.authenticated ? status.user : undefined;
    });

  const mayUse = ({ username, uid, groups, extra }: UserInfo, verb: string, subresource: string): Promise<boolean> => {
    const resourceAttributes = { verb, version: 'v1', resource: 'nodes', subresource, name: nodeName };
    const spec = { user: username, uid, groups, extra, resourceAttributes };
    return decisions.get(JSON.stringify(spec), async () => {
      const review: SubjectAccessReview = {
        apiVersion: 'authorization.k8s.io/v1',
        kind: 'SubjectAccessReview',
        metadata: { name: '' },
        spec,
      };
      const { status } = await callApi(time, 'review the access of a client', (signal) =>
        client.resource(subjectaccessreviews).create(review, { signal }),
      );
      return status?.allowed === true;
    });
  };

  return async (request, { certificate }) => {
    if (certificate && isAllowed(certificate, allowed)) return undefined;
    const token = /^bearer +(\S+)$/i.exec(request.headers.authorization ?? '')?.[1];
    const user = certificate
      ? { username: certificate.commonName, groups: [...certificate.organizations, 'system:authenticated'] }
      : token && (await userOfToken(token).catch(() => undefined));
    if (!user) return textAnswer(401, 'Unauthorized');
    const verb = getOwn(verbs, request.method) ?? '';
    const subresources = subresourcesOf(parsePath(request).segments[0]);
    const about = `user=${user.username}, verb=${verb}, resource=nodes`;
    for (const subresource of subresources) {
      try {
        if (await mayUse(user, verb, subresource)) return undefined;
      } catch {
        return textAnswer(500, `Authorization error (${about}, subresource=${subresource})`);
      }
    }
    return textAnswer(403, `Forbidden (${about}, subresource(s)=[${subresources.join(' ')}])\n`);
  };
}

function isAllowed(
  { commonName, organizations }: NonNullable<Peer['certificate']>,
  { names, organizations: allowed }: AllowedClients,
): boolean {
  return names.includes(commonName) || organizations.some((name) => allowed.includes(name));
}

const verbs: Readonly<Record<string, string>> = {
  POST: 'create',
  GET: 'get',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
};

/** A client needs the right to one of them. */
function subresourcesOf(root = ''): readonly string[] {
  return subresourcesByRoot.get(root) ?? ['proxy'];
}

const subresourcesByRoot: ReadonlyMap<string, readonly string[]> = new Map([
  ['pods', ['pods', 'proxy']],
  ['runningpods', ['pods', 'proxy']],
  ['healthz', ['healthz', 'proxy']],
  ['configz', ['configz', 'proxy']],
  ['stats', ['stats']],
  ['metrics', ['metrics']],
  ['logs', ['log']],
  ['componentLogs', ['log']],
  ['checkpoint', ['checkpoint']],
  ['statusz', ['statusz']],
  ['flagz', ['configz']],
]);
