import { dayText, joinObjectKey, objectKey, parseTime, splitObjectKey, tokenTracking } from '@trireme/api-machinery';
import { dayMs } from '@trireme/base';
import { podReferences } from '@trireme/rules/pods';
import { configmaps, pods, secrets, serviceaccounts } from '@trireme/schema/resources';
import type { Secret } from '@trireme/schema/types/core/v1';
import { unchangedTargetOf } from '../actions.ts';
import { type Action, type Controller, nothing, type View, watchOf } from '../controller.ts';
import { liveAccountOf, tokenType } from '../service-account-token/token-secret.ts';

const unusedMs = 365 * dayMs;

/**
 * Invalidates generated tokens in Secrets that were not used for a year, and deletes them after another year without use. A token
 * counts as generated if its service account lists the Secret. Tokens that users created are not listed, and stay.
 * https://kubernetes.io/docs/reference/access-authn-authz/service-accounts-admin/#legacy-serviceaccount-token-cleaner
 */
export function createTokenCleaner(): Controller {
  return {
    name: 'token-cleaner',
    reads: [secrets, serviceaccounts, configmaps, pods],
    watches: [
      watchOf(secrets, (secret) => (secret.type === tokenType ? [objectKey(secret)] : [])),
      watchOf(serviceaccounts, ({ metadata, secrets: listed = [] }) =>
        listed.map(({ name }) => joinObjectKey(metadata.namespace, name ?? '')),
      ),
    ],
    reconcile(key, view, nowMs) {
      const { name, namespace } = splitObjectKey(key);
      const secret = view.get(secrets, name, namespace);
      if (secret?.type !== tokenType || secret.metadata.deletionTimestamp) return nothing;
      if (!liveAccountOf(secret, view)?.secrets?.some((listed) => listed.name === name)) return nothing;
      const isStale = isUnusedSince(secret, view, nowMs - unusedMs) && !isUsedByPod(secret, view);
      return { actions: isStale ? retire(secret, nowMs) : [], requeueAfterMs: dayMs };
    },
  };
}

/** False if that is not known: the server did not record uses yet, or a date cannot be read. */
function isUnusedSince({ metadata }: Secret, view: View, sinceMs: number): boolean {
  const { name, namespace } = tokenTracking.configMap;
  const lastUsed = metadata.labels?.[tokenTracking.lastUsedLabel];
  return (
    hasEndedBy(view.get(configmaps, name, namespace)?.data?.since, sinceMs) &&
    (parseTime(metadata.creationTimestamp) ?? sinceMs) < sinceMs &&
    (lastUsed === undefined || hasEndedBy(lastUsed, sinceMs))
  );
}

function isUsedByPod({ metadata }: Secret, view: View): boolean {
  return view
    .list(pods, metadata.namespace)
    .some((pod) => podReferences(pod).some(({ resource, name }) => resource === 'secrets' && name === metadata.name));
}

/** A use of the token changes the Secret, and so fails these actions. */
function retire(secret: Secret, nowMs: number): readonly Action[] {
  const target = unchangedTargetOf(secret);
  const invalidSince = secret.metadata.labels?.[tokenTracking.invalidSinceLabel];
  if (startOf(invalidSince) === undefined) {
    const labels = { [tokenTracking.invalidSinceLabel]: dayText(nowMs) };
    return [{ type: 'patch', ref: secrets, target, patch: { metadata: { labels } } }];
  }
  return hasEndedBy(invalidSince, nowMs - unusedMs) ? [{ type: 'delete', ref: secrets, target }] : [];
}

function hasEndedBy(day: string | undefined, ms: number): boolean {
  const startMs = startOf(day);
  return startMs !== undefined && startMs + dayMs <= ms;
}

function startOf(day: string | undefined): number | undefined {
  return parseTime(day && `${day}T00:00:00Z`);
}
