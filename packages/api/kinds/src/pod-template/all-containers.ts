import type { FieldPath } from '@trireme/api-machinery';
import type { Container, PodSpec } from '@trireme/schema/types/core/v1';

/** All containers of a pod with their paths, in upstream's order. */
export function* allContainers(
  spec: PodSpec,
  path: FieldPath,
): Iterable<readonly [container: Container, path: FieldPath]> {
  for (const name of ['initContainers', 'containers', 'ephemeralContainers'] as const) {
    for (const [i, container] of (spec[name] ?? []).entries()) yield [container, path.child(name).index(i)];
  }
}
