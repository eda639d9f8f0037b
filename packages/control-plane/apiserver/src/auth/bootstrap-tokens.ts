import { utf8 } from '@trireme/base';
import type { Clock } from '@trireme/ports';
import { bootstrapTokenOf } from '@trireme/rules/tokens';
import { secrets } from '@trireme/schema/resources';
import type { Secret } from '@trireme/schema/types/core/v1';
import type { ObjectStore } from '../store/object-store.ts';
import { sameSecret } from './same-secret.ts';
import type { TokenReviewer } from './token-reviewer.ts';
import type { UserInfo } from './user-info.ts';

export interface BootstrapTokenDeps {
  readonly store: Pick<ObjectStore, 'cached'>;
  readonly time: Pick<Clock, 'now'>;
}

const tokenPattern = /^([a-z0-9]{6})\.([a-z0-9]{16})$/;
const bootstrappers = 'system:bootstrappers';
/** The prefix keeps the author of a Secret from choosing a group such as system:masters. */
const extraGroupPattern = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;

/**
 * Accepts the token 'ID.SECRET' if the Secret kube-system/bootstrap-token-ID describes it. It is valid for this server only.
 * https://kubernetes.io/docs/reference/access-authn-authz/bootstrap-tokens/
 */
export function reviewBootstrapTokens(
  { store, time }: BootstrapTokenDeps,
  ownAudiences: readonly string[],
): TokenReviewer {
  return async (token, wantedAudiences) => {
    const [, id, given] = tokenPattern.exec(token) ?? [];
    if (id === undefined || given === undefined) return undefined;
    const audiences =
      wantedAudiences.length === 0 ? ownAudiences : wantedAudiences.filter((one) => ownAudiences.includes(one));
    const secret = store.cached(secrets, 'kube-system', `bootstrap-token-${id}`)?.object as Secret | undefined;
    const user = secret && userOf(secret, given, time.now());
    return user && audiences.length > 0 ? { user, audiences } : undefined;
  };
}

function userOf(secret: Secret, given: string, nowMs: number): UserInfo | undefined {
  const token = bootstrapTokenOf(secret);
  if (!token?.authenticates || token.expiresMs <= nowMs || !sameSecret(utf8(token.secret), utf8(given)))
    return undefined;
  if (!token.extraGroups.every((group) => extraGroupPattern.test(group))) return undefined;
  return { name: `system:bootstrap:${token.id}`, groups: [...new Set([bootstrappers, ...token.extraGroups])].sort() };
}
