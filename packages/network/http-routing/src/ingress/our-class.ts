import { ingressclasses } from '@trireme/schema/resources';
import type { Ingress, IngressClass } from '@trireme/schema/types/networking/v1';
import type { RoutingView } from '../routing-source.ts';

/** The controller in the IngressClasses that the nodes' own data path serves. */
export const ingressController = 'trireme.dev/ingress';

/** The class that a cluster has from its start, as the default one. */
export const triremeIngressClass: IngressClass = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: { name: 'trireme', annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' } },
  spec: { controller: ingressController },
};

const classAnnotation = 'kubernetes.io/ingress.class';

/** The class that an Ingress names, in its specification or in the older annotation. */
export function classNameOf({ metadata, spec }: Ingress): string | undefined {
  return spec.ingressClassName ?? metadata.annotations?.[classAnnotation];
}

export function isOurs(ingress: Ingress, view: RoutingView): boolean {
  const name = classNameOf(ingress);
  return name !== undefined && servesClass(name, view);
}

/** The usual class of each controller that the data path stands in for. No IngressClass is created, so that their charts install. */
const standIns = new Map([
  ['traefik', 'traefik.io/ingress-controller'],
  ['nginx', 'k8s.io/ingress-nginx'],
]);

export function servesClass(name: string, view: RoutingView): boolean {
  const found = view.get(ingressclasses, name);
  if (found) return found.spec.controller === ingressController;
  const controller = standIns.get(name);
  if (!controller || !servesClass(triremeIngressClass.metadata.name, view)) return false;
  // These controllers follow the older annotation also if their class has another name.
  return !view.list(ingressclasses).some(({ spec }) => spec.controller === controller);
}

/** For an Ingress that is not ours: the sign that no other controller serves it either. Undefined while Ingresses are off. */
export function unservedClass(ingress: Ingress, view: RoutingView): string | undefined {
  if (!servesClass(triremeIngressClass.metadata.name, view)) return undefined;
  const name = classNameOf(ingress);
  if (name !== undefined)
    return view.get(ingressclasses, name) ? undefined : `IngressClass ${JSON.stringify(name)} does not exist`;
  return view.list(ingressclasses).every(({ spec }) => spec.controller === ingressController)
    ? 'it names no class'
    : undefined;
}
