import { parseTime, timeText } from '@trireme/api-machinery';
import { dayMs } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type { Time } from '@trireme/ports';
import { serviceaccounts } from '@trireme/schema/resources';
import type { TokenRequest } from '@trireme/schema/types/authentication/v1';
import type { Pod, ServiceAccountTokenProjection } from '@trireme/schema/types/core/v1';
import { callApi, limitApiCalls } from '../call-api.ts';

/** Service account tokens that are bound to pods. A token is replaced after 80 % of its lifetime, or after one day. */
export interface TokenSource {
  token(pod: Pod, request: TokenWish): Promise<IssuedToken>;
  forget(uid: string): void;
}

export type TokenWish = Pick<ServiceAccountTokenProjection, 'audience' | 'expirationSeconds'>;

export interface IssuedToken {
  readonly token: string;
  readonly expirationTimestamp: string;
}

interface CachedToken extends IssuedToken {
  readonly renewAtMs: number;
}

/** Each token costs the API server a signature. If all pods of many nodes asked at once, requests would miss their deadline. */
const maxParallelRequests = 8;

export function createTokenSource(client: ApiClient, time: Time): TokenSource {
  const held = new Map<string, CachedToken>();
  const semaphore = limitApiCalls(maxParallelRequests);

  const request = async (pod: Pod, wish: TokenWish): Promise<CachedToken> => {
    const { name, namespace, uid } = pod.metadata;
    const expirationSeconds = wish.expirationSeconds ?? 3600;
    const body: TokenRequest = {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenRequest',
      metadata: { name: '' },
      spec: {
        audiences: wish.audience ? [wish.audience] : [],
        expirationSeconds,
        boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name, uid },
      },
    };
    const target = { name: pod.spec.serviceAccountName || 'default', namespace };
    const answer = await callApi(time, `ask for a token of ${target.name}`, () =>
      client.resource(serviceaccounts).createSubresource<TokenRequest, TokenRequest>(target, 'token', body),
    );
    const nowMs = time.now();
    // The server can choose another lifetime.
    const expiresMs = parseTime(answer.status?.expirationTimestamp) ?? nowMs + expirationSeconds * 1000;
    return {
      token: answer.status?.token ?? '',
      expirationTimestamp: timeText(expiresMs),
      renewAtMs: nowMs + Math.min(dayMs, 0.8 * (expiresMs - nowMs)),
    };
  };

  return {
    async token(pod, wish) {
      const key = JSON.stringify([pod.metadata.uid, wish.audience, wish.expirationSeconds]);
      const known = held.get(key);
      if (known && time.now() < known.renewAtMs) return known;
      const fresh = await semaphore.run(() => request(pod, wish));
      held.set(key, fresh);
      return fresh;
    },
    forget(uid) {
      for (const key of held.keys()) if (key.startsWith(JSON.stringify([uid]).slice(0, -1))) held.delete(key);
    },
  };
}
