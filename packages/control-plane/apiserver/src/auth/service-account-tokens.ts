import { isJsonObject, type JsonObject, setOwn } from '@trireme/base';
import { type Random, randomUuid, type Time } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import type { ObjectStore } from '../store/object-store.ts';
import { type Authenticator, bearerToken } from './authenticator.ts';
import { readJwt, signJwt, verifyJwt } from './jwt.ts';
import { findObject, hasUid, isInvalidated, secretTokenIssuer, userOfSecretToken } from './secret-tokens.ts';
import type { VerifiedToken } from './token-reviewer.ts';
import type { TokenSigner } from './token-signer.ts';
import type { UserInfo } from './user-info.ts';

export interface ServiceAccountTokenDeps {
  readonly signer: TokenSigner;
  readonly store: ObjectStore;
  readonly time: Time;
  readonly random: Random;
  /** Is called for each request with a token from a Secret. */
  readonly onSecretUse?: ((secret: ApiObject) => void) | undefined;
}

export interface TokenSettings {
  /** The issuer: 'https://kubernetes.default.svc.cluster.local'. */
  readonly issuer: string;
  /** The audiences that this server accepts. They are also the default audiences of a new token. */
  readonly audiences: readonly string[];
}

export interface TokenBinding {
  readonly kind: 'Pod' | 'Secret' | 'Node';
  readonly name: string;
  readonly uid: string;
  /** The node of a bound pod. Without a uid if no Node has this name. */
  readonly node?: { readonly name: string; readonly uid?: string } | undefined;
}

export interface IssueRequest {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly audiences: readonly string[];
  readonly expirationSeconds: number;
  readonly boundTo?: TokenBinding | undefined;
}

export interface ServiceAccountTokens {
  readonly authenticator: Authenticator;
  /** The default audiences of a new token. */
  readonly audiences: readonly string[];
  issue(request: IssueRequest): Promise<{ readonly token: string; readonly expiresMs: number }>;
  /** Returns the user of a token that is valid for one of `audiences`. Default: the audiences of this server. */
  verify(token: string, audiences?: readonly string[]): Promise<VerifiedToken | undefined>;
}

const cacheLimit = 4096;

/**
 * Issues and verifies tokens of service accounts. A token is valid as long as its account and the object that it is
 * bound to exist.
 */
export function createServiceAccountTokens(
  deps: ServiceAccountTokenDeps,
  settings: TokenSettings,
): ServiceAccountTokens {
  const { signer, time } = deps;
  /** The claims of tokens with a verified signature. Their bindings are checked on every request. */
  const verified = new Map<string, JsonObject>();
  let trustedKeys = '';

  const claimsOf = async (token: string): Promise<JsonObject | undefined> => {
    // A token expires when its key is no longer trusted.
    const keys = signer
      .publicKeys()
      .map(({ kid }) => kid)
      .join();
    if (keys !== trustedKeys) verified.clear();
    trustedKeys = keys;
    const known = verified.get(token);
    if (known) return known;
    const jwt = readJwt(token);
    const isOurs = jwt?.claims.iss === settings.issuer || jwt?.claims.iss === secretTokenIssuer;
    if (!isOurs || !(await verifyJwt(signer, jwt))) return undefined;
    if (verified.size >= cacheLimit) verified.clear();
    verified.set(token, jwt.claims);
    return jwt.claims;
  };

  const verify: ServiceAccountTokens['verify'] = async (token, audiences = settings.audiences) => {
    const claims = await claimsOf(token);
    if (!claims) return undefined;
    const nowSeconds = time.now() / 1000;
    if (Number(claims.exp) <= nowSeconds || Number(claims.nbf ?? 0) > nowSeconds + 60) return undefined;
    const meant = [claims.aud ?? settings.audiences].flat().map(String);
    const accepted = meant.filter((audience) => audiences.includes(audience));
    if (accepted.length === 0) return undefined;
    const user = await (claims.iss === secretTokenIssuer
      ? userOfSecretToken(deps, token, claims)
      : userOf(deps, claims));
    return user && { user, audiences: accepted };
  };

  return {
    verify,
    audiences: settings.audiences,
    async issue(request) {
      const nowSeconds = Math.floor(time.now() / 1000);
      const expiresSeconds = nowSeconds + request.expirationSeconds;
      const token = await signJwt(signer, {
        aud: [...(request.audiences.length > 0 ? request.audiences : settings.audiences)],
        exp: expiresSeconds,
        iat: nowSeconds,
        iss: settings.issuer,
        jti: randomUuid(deps.random),
        'kubernetes.io': claimsOfBinding(request),
        nbf: nowSeconds,
        sub: `system:serviceaccount:${request.namespace}:${request.name}`,
      });
      return { token, expiresMs: expiresSeconds * 1000 };
    },
    authenticator: {
      name: 'service-account-token',
      async authenticate(request) {
        const token = bearerToken(request);
        if (token === undefined) return undefined;
        return (await verify(token))?.user ?? 'refused';
      },
    },
  };
}

function claimsOfBinding(request: IssueRequest): JsonObject {
  const { namespace, name, uid, boundTo } = request;
  const bound: Record<string, JsonObject> = {};
  if (boundTo) setOwn(bound, boundTo.kind.toLowerCase(), { name: boundTo.name, uid: boundTo.uid });
  if (boundTo?.node) bound.node = { ...boundTo.node };
  return { namespace, ...bound, serviceaccount: { name, uid } };
}

interface Named {
  readonly name: string;
  readonly uid: string;
}

function namedIn(value: unknown): Named | undefined {
  if (!isJsonObject(value) || typeof value.name !== 'string') return undefined;
  return { name: value.name, uid: String(value.uid ?? '') };
}

async function userOf(
  { store, onSecretUse }: ServiceAccountTokenDeps,
  claims: JsonObject,
): Promise<UserInfo | undefined> {
  const isThere = async (resource: string, place: string | undefined, { name, uid }: Named): Promise<boolean> =>
    (await findObject(store, resource, place, name, hasUid(uid))) !== undefined;
  const own = claims['kubernetes.io'];
  if (!isJsonObject(own) || typeof own.namespace !== 'string') return undefined;
  const namespace = own.namespace;
  const account = namedIn(own.serviceaccount);
  if (!account || !(await isThere('serviceaccounts', namespace, account))) return undefined;
  const pod = namedIn(own.pod);
  if (pod && !(await isThere('pods', namespace, pod))) return undefined;
  const secret = namedIn(own.secret);
  const stored = secret && (await findObject(store, 'secrets', namespace, secret.name, hasUid(secret.uid)));
  if (secret && !stored) return undefined;
  if (stored) onSecretUse?.(stored);
  if (stored && isInvalidated(stored)) return undefined;
  const node = namedIn(own.node);
  // In the token of a pod, the node is informational: the token expires with the pod.
  if (node && !pod && !(await isThere('nodes', undefined, node))) return undefined;
  return {
    name: `system:serviceaccount:${namespace}:${account.name}`,
    uid: account.uid,
    groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`],
    extra: {
      ...(typeof claims.jti === 'string' && { 'authentication.kubernetes.io/credential-id': [`JTI=${claims.jti}`] }),
      ...(pod && {
        'authentication.kubernetes.io/pod-name': [pod.name],
        'authentication.kubernetes.io/pod-uid': [pod.uid],
      }),
      ...(node && {
        'authentication.kubernetes.io/node-name': [node.name],
        ...(node.uid && { 'authentication.kubernetes.io/node-uid': [node.uid] }),
      }),
    },
  };
}
