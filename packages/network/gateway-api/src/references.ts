import type { RoutingView } from '@trireme/http-routing';
import type { ApiObject } from '@trireme/schema';
import { type Finding, problem } from './finding.ts';
import { referencegrants } from './kinds/resources.ts';
import type { Reference } from './kinds/shared.ts';

/** The namespace of the object that `from` refers to. */
export function namespaceOf(from: ApiObject, to: Reference): string {
  return to.namespace ?? from.metadata.namespace ?? '';
}

/** True if the reference stays in its namespace, or if a ReferenceGrant in the other one allows it. */
export function isPermitted(view: RoutingView, from: ApiObject, to: Reference): boolean {
  const namespace = namespaceOf(from, to);
  if (namespace === from.metadata.namespace) return true;
  const group = from.apiVersion.slice(0, from.apiVersion.indexOf('/'));
  return view
    .list(referencegrants, namespace)
    .some(
      ({ spec }) =>
        spec.from.some(
          (each) => each.group === group && each.kind === from.kind && each.namespace === from.metadata.namespace,
        ) &&
        spec.to.some(
          (each) => each.group === to.group && each.kind === to.kind && (!each.name || each.name === to.name),
        ),
    );
}

/** 'Secret shop/tls' */
export function referenceText(from: ApiObject, to: Reference): string {
  return `${to.kind} ${namespaceOf(from, to)}/${to.name}`;
}

export function notPermitted(what: string): Finding {
  return problem('RefNotPermitted', `no ReferenceGrant permits the use of ${what}`);
}
