import type { ApiObject } from '@trireme/schema';
import { configmaps, secrets } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type Finding, failing, named, waiting } from '../finding.ts';
import { keyNotFound, keysOf, missingObject } from '../missing.ts';
import { get, type Reading } from '../reads.ts';
import { kubectl } from '../wording.ts';
import { brokenNeeds } from './pod-needs.ts';

/** The Secret, ConfigMap or key that a message of the kubelet reports as missing. */
export function* missingReference(pod: Pod, message: string): Reading<readonly Finding[]> {
  const { namespace } = pod.metadata;
  const [, kind, name] = /\b(secret|configmap)s? "([^"]+)" not found/.exec(message) ?? [];
  if (/references non-existent \w+ key/.test(message)) return yield* brokenNeeds(pod.spec, namespace);
  if (!name) return yield* missingKey(namespace, message);
  const ref = kind === 'secret' ? secrets : configmaps;
  const found = yield* get<ApiObject>(ref, name, namespace);
  if (typeof found === 'object') return [repaired(found)];
  const command = kubectl(
    pod,
    kind === 'secret' ? 'create secret generic' : 'create configmap',
    name,
    '--from-literal=KEY=VALUE',
  );
  return [yield* missingObject(ref, name, namespace, { command })];
}

function* missingKey(namespace: string | undefined, message: string): Reading<readonly Finding[]> {
  const [, key = '', kind, name] = /^couldn't find key (\S+) in (Secret|ConfigMap) [^/]+\/(\S+)/.exec(message) ?? [];
  if (!name) return [];
  const ref = kind === 'Secret' ? secrets : configmaps;
  const object = yield* get<ApiObject>(ref, name, namespace);
  if (typeof object !== 'object')
    return [failing(named(ref, name, namespace), 'KeyNotFound', `has no key "${key}"`, { next })];
  return [keysOf(object)?.includes(key) ? repaired(object) : keyNotFound(object, key, next)];
}

const next = 'Add the key, or correct its name in the pod.';

function repaired(object: ApiObject): Finding {
  return waiting(object, 'RetryPending', 'was missing or incomplete, and is in order now', {
    next: 'Wait for the next attempt of the kubelet.',
  });
}
