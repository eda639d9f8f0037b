import type { FieldPath } from '@trireme/api-machinery';
import { fieldErrors, fieldPath, goQuote, semanticEqual } from '@trireme/api-machinery';
import { ipFamilyOf } from '@trireme/base';
import type { Node, NodeSpec } from '@trireme/schema/types/core/v1';
import type { Findings } from '../../field-rules.ts';
import { mustFit } from '../../field-rules.ts';
import { strictCidrErrors } from '../../ip-rules.ts';
import { decodeAs, validateJsonAnnotation } from '../../json-annotation.ts';
import { validateAmount } from '../../pod-template/validate-resources.ts';
import { validateTaints } from '../../pod-template/validate-scheduling.ts';

const spec = fieldPath('spec');

export function* validateNode(node: Node): Findings {
  // As upstream, although the taints are in the spec.
  yield* validateTaints(node.spec?.taints ?? [], fieldPath('metadata', 'taints'));
  const ranges = node.spec?.podCIDRs ?? [];
  for (const [i, range] of ranges.entries()) yield* mustFit(strictCidrErrors, spec.child('podCIDRs').index(i), range);
  const families = new Set(ranges.map(ipFamilyOf));
  if (ranges.length > 2 || families.size < ranges.length) {
    yield fieldErrors.invalid(spec.child('podCIDRs'), ranges, 'may specify no more than one CIDR for each IP family');
  }
  yield* validateNodeStatus(node);
}

export function* validateNewNode({ status }: Node): Findings {
  const capacity = status?.nodeInfo?.swap?.capacity;
  // As upstream, with a path that does not exist.
  if (capacity !== undefined && capacity <= 0)
    yield fieldErrors.invalid('metadata.nodeSwapStatus.capacity', capacity, 'must be greater than zero');
}

/** Checks what an update of /status can change: the annotations too. */
export function* validateNodeStatus({ metadata, status = {} }: Node): Findings {
  const path = fieldPath('status');
  yield* validateOldAnnotations(metadata.annotations ?? {}, fieldPath('metadata', 'annotations'));
  for (const name of ['capacity', 'allocatable'] as const) {
    for (const [resource, amount] of Object.entries(status[name] ?? {}))
      yield* validateAmount(resource, amount, path.child(name, resource));
  }
  yield* validateFeatures(status.declaredFeatures ?? [], path.child('declaredFeatures'));
  const seen = new Set<string>();
  for (const [i, { type, address }] of (status.addresses ?? []).entries()) {
    if (seen.has(`${type} ${address}`))
      yield fieldErrors.duplicate(path.child('addresses').index(i), { Type: type, Address: address });
    seen.add(`${type} ${address}`);
  }
}

const taintsAnnotation = 'scheduler.alpha.kubernetes.io/taints';

const avoidAnnotation = 'scheduler.alpha.kubernetes.io/preferAvoidPods';

function* validateOldAnnotations(annotations: Readonly<Record<string, string>>, path: FieldPath): Findings {
  yield* validateJsonAnnotation(
    annotations[taintsAnnotation],
    (taints) => decodeAs<NodeSpec>('api.core.v1.NodeSpec', { taints }),
    (reason) => fieldErrors.invalid(path, taintsAnnotation, reason),
    ({ taints = [] }) => validateTaints(taints, path.child(taintsAnnotation)),
  );
  yield* validateJsonAnnotation(
    annotations[avoidAnnotation],
    (value) => avoidedControllers(value as AvoidedPods),
    (reason) => fieldErrors.invalid(path.child('AvoidPods'), avoidAnnotation, reason),
    function* (controllers) {
      for (const [i, owner] of controllers.entries()) {
        const field = path.child(avoidAnnotation).index(i).child('PodSignature');
        if (!owner) yield fieldErrors.required(field);
        else if (!owner.controller)
          yield fieldErrors.invalid(field.child('PodController', 'Controller'), false, 'must point to a controller');
      }
    },
  );
}

interface AvoidedPods {
  readonly preferAvoidPods?: readonly {
    readonly podSignature?: { readonly podController?: { readonly controller?: boolean } };
  }[];
}

const avoidedControllers = ({ preferAvoidPods = [] }: AvoidedPods) =>
  preferAvoidPods.map(({ podSignature }) => podSignature?.podController);

const maxFeatureLength = 253;

function featureErrors(name: string): readonly string[] {
  const invalid = `invalid feature name ${goQuote(name)}`;
  if (name.length > maxFeatureLength) return [`${invalid}: must be no more than ${maxFeatureLength} characters`];
  if (/^[A-Z][a-zA-Z0-9]*(\/[a-zA-Z][a-zA-Z0-9]*)*$/.test(name)) return [];
  return [
    `${invalid}: must start with an UpperCamelCase segment, with subsequent segments separated by '/' (e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes`,
  ];
}

function* validateFeatures(features: readonly string[], path: FieldPath): Findings {
  for (const [i, name] of features.entries()) {
    const previous = features[i - 1];
    if (previous === name) yield fieldErrors.duplicate(path.index(i), name);
    else if (previous !== undefined && previous > name)
      yield fieldErrors.invalid(path.index(i), name, 'list must be sorted alphabetically');
    yield* mustFit(featureErrors, path.index(i), name);
  }
}

export function* validateNodeUpdate({ spec: now = {} }: Node, { spec: old = {} }: Node): Findings {
  if (old.podCIDRs?.length && !semanticEqual(now.podCIDRs, old.podCIDRs)) {
    yield fieldErrors.forbidden(spec.child('podCIDRs'), 'node updates may not change podCIDR except from "" to valid');
  }
  if (old.providerID && now.providerID !== old.providerID) {
    yield fieldErrors.invalid(
      spec.child('providerID'),
      null,
      `field cannot be ${now.providerID ? 'modified' : 'cleared'} once set`,
    );
  }

  if ((now.externalID ?? '') !== (old.externalID ?? ''))
    yield fieldErrors.forbidden(spec.child('externalID'), 'may not be updated');
}
