import { type Signal, signal } from '@preact/signals';
import { write } from '../api/request.ts';
import type { Kind } from '../model/kinds.ts';

interface Scope {
  /** Empty or absent: in all namespaces. */
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly subresource?: string | undefined;
}

type Resource = Pick<Kind, 'group' | 'resource' | 'namespaced'>;

const answers = new Map<string, { readonly allowed: Signal<boolean | undefined>; askedMs: number }>();
const maxAgeMs = 60_000;

/** Asks the server, which knows all its authorizers. */
export async function isAllowed(
  verb: string,
  { group, resource, namespaced }: Resource,
  scope: Scope,
): Promise<boolean> {
  const resourceAttributes = { verb, group, resource, ...scope, namespace: namespaced ? scope.namespace : undefined };
  const { status } = await write<{ status: { allowed: boolean } }>({
    method: 'POST',
    path: '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
    body: { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec: { resourceAttributes } },
  });
  return status.allowed;
}

/** Whether the user has a right. Undefined until the server has answered; the calling component is then drawn again. */
export function can(verb: string, resource: Resource | undefined, scope: Scope = {}): boolean | undefined {
  if (!resource) return false;
  const key = [
    verb,
    resource.group,
    resource.resource,
    resource.namespaced && scope.namespace,
    scope.name,
    scope.subresource,
  ].join('/');
  const answer = answers.get(key) ?? { allowed: signal<boolean | undefined>(undefined), askedMs: 0 };
  answers.set(key, answer);
  if (Date.now() - answer.askedMs > maxAgeMs) {
    answer.askedMs = Date.now();
    isAllowed(verb, resource, scope).then(
      (allowed) => {
        answer.allowed.value = allowed;
      },
      () => {
        answer.askedMs = Date.now() - maxAgeMs + 3000;
      },
    );
  }
  return answer.allowed.value;
}
