import { objectKey } from '@trireme/api-machinery';
import { compareText } from '@trireme/base';
import type { RoutingView } from '@trireme/http-routing';
import { type Finding, problem } from './finding.ts';
import type { Gateway, GatewayClass } from './kinds/gateway.ts';
import { gatewayclasses, gateways } from './kinds/resources.ts';

/** The value of `spec.controllerName` in the GatewayClasses of this controller. */
export const gatewayController = 'trireme.dev/gateway-controller';

/** The GatewayClass that each cluster has. */
export const defaultGatewayClass = 'trireme';

/** The controller has no parameters, so it refuses classes that refer to some. */
export function isAcceptedClass({ spec }: GatewayClass): boolean {
  return spec.controllerName === gatewayController && !spec.parametersRef;
}

export function isManaged(view: RoutingView, { spec }: Gateway): boolean {
  const found = view.get(gatewayclasses, spec.gatewayClassName);
  return found !== undefined && isAcceptedClass(found);
}

/** Why this controller serves none of the listeners of a Gateway. */
export function refusalOf({ spec }: Gateway): Finding | undefined {
  if (spec.infrastructure?.parametersRef) {
    return problem('InvalidParameters', 'this controller has no parameters; remove spec.infrastructure.parametersRef');
  }
  const address = spec.addresses?.find(({ type }) => type !== 'IPAddress');
  return address && problem('UnsupportedAddress', `addresses of type ${address.type} are not supported`);
}

/** The Gateways of this controller, the oldest first. */
export function managedGateways(view: RoutingView): readonly Gateway[] {
  return view
    .list(gateways)
    .filter((gateway) => !gateway.metadata.deletionTimestamp && isManaged(view, gateway))
    .sort(oldestFirst);
}

interface Aged {
  readonly metadata: Gateway['metadata'];
}

/** By age, then by namespace and name. */
export function oldestFirst(a: Aged, b: Aged): number {
  const [left, right] = [a.metadata.creationTimestamp ?? '', b.metadata.creationTimestamp ?? ''];
  return compareText(left, right) || compareText(objectKey(a), objectKey(b));
}
