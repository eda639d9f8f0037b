import { objectKey, splitObjectKey } from '@trireme/api-machinery';
import { equalJson } from '@trireme/base';
import {
  aliasedService,
  dependenciesOf,
  httpService,
  ingressController,
  ingressProblems,
  isOurs,
  neighboursOf,
  traefikResources,
  triremeIngressClass,
} from '@trireme/http-routing';
import { tlsEntriesOf, tlsSecretName } from '@trireme/rules/acme';
import { endpointslices, ingressclasses, ingresses, namespaces, secrets, services } from '@trireme/schema/resources';
import type { Secret, Service } from '@trireme/schema/types/core/v1';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import { createAction, deleteAction, eventAction, updateStatusAction } from '../actions.ts';
import { type Controller, nothing, type Plan, type View, watchOf, watchSelf } from '../controller.ts';
import { reconcileHttpService } from './http-service.ts';

const defaultAnnotation = 'ingressclass.kubernetes.io/is-default-class';

/** Creates the class of the built-in data path, as the default one unless the cluster has another. Deletes it with 'off'. */
function reconcileIngressClass(view: View, serves: 'on' | 'off'): Plan {
  const { name } = triremeIngressClass.metadata;
  const present = view.get(ingressclasses, name);
  if (serves === 'off') {
    if (present?.spec.controller !== ingressController) return nothing;
    return { actions: [deleteAction(ingressclasses, present)] };
  }
  if (present) return nothing;
  const hasDefault = view
    .list(ingressclasses)
    .some(({ metadata }) => metadata.annotations?.[defaultAnnotation] === 'true');
  const created = hasDefault ? { ...triremeIngressClass, metadata: { name } } : triremeIngressClass;
  return { actions: [createAction(ingressclasses, created, { ignoreExists: true })] };
}

/** Not a key of an Ingress, which has a namespace. */
const serviceKey = httpService.name;
const classKey = 'ingress-class';
/** Events expire after an hour. */
const reportAgainMs = 1_800_000;

/**
 * Reports the addresses of the nodes' data path in the status of the Ingresses of our classes, and keeps the Service in front of
 * it. The nodes themselves watch Ingresses and answer requests. With 'off', there is no class of ours, so the nodes serve nothing.
 */
export function createIngressController(serves: 'on' | 'off' = 'on'): Controller {
  const isHttpService = ({
    metadata,
  }: {
    readonly metadata: { readonly name: string; readonly namespace?: string | undefined };
  }) => metadata.name === httpService.name && metadata.namespace === httpService.namespace;
  return {
    name: 'ingress',
    reads: [ingresses, ingressclasses, services, secrets, endpointslices, namespaces, ...traefikResources],
    optionalReads: traefikResources,
    watches: [
      watchSelf(ingresses),
      // An Ingress can take a path from another one of its host, or close that host.
      watchOf(ingresses, (ingress, view, old) =>
        old && equalJson([old.spec, old.metadata.annotations], [ingress.spec, ingress.metadata.annotations])
          ? []
          : keysOf([ingress, ...(old ? [old] : [])].flatMap((each) => neighboursOf(each, view))),
      ),
      watchOf(ingressclasses, (_, view) => [classKey, ...keysOf(view.list(ingresses))]),
      // Triggers the first reconcile, even if no IngressClass exists.
      watchOf(namespaces, ({ metadata }) => (metadata.name === httpService.namespace ? [classKey] : [])),
      watchOf(services, (service, view) =>
        isHttpService(service)
          ? [serviceKey, ...keysOf(view.list(ingresses))]
          : keysOf(view.list(ingresses).filter((each) => usesService(each, service, view))),
      ),
      watchOf(secrets, (secret, view) => {
        // Only a Middleware can lead to the Secret of another namespace.
        const { namespace } = secret.metadata;
        const isShared = traefikResources.some((ref) => view.list(ref, namespace).length > 0);
        return keysOf(
          view.list(ingresses, isShared ? undefined : namespace).filter((each) => usesSecret(each, secret, view)),
        );
      }),
      ...traefikResources.map((ref) => watchOf(ref, (_, view) => keysOf(view.list(ingresses)))),
      watchOf(endpointslices, ({ metadata }) =>
        metadata.labels?.['kubernetes.io/service-name'] === httpService.name ? [serviceKey] : [],
      ),
    ],
    reconcile(key, view) {
      if (key === classKey) return reconcileIngressClass(view, serves);
      return key === serviceKey ? reconcileHttpService(view) : reconcileIngress(key, view);
    },
  };
}

const keysOf = (found: readonly Ingress[]): readonly string[] => found.map(objectKey);

function usesSecret(ingress: Ingress, secret: Secret, view: View): boolean {
  const { name, namespace } = secret.metadata;
  if (
    ingress.metadata.namespace === namespace &&
    tlsEntriesOf(ingress).some((tls) => tlsSecretName(ingress, tls) === name)
  )
    return true;
  return dependenciesOf(ingress, view).includes(`${secrets.resource} ${objectKey(secret)}`);
}

function usesService(ingress: Ingress, service: Service, view: View): boolean {
  if (dependenciesOf(ingress, view).includes(`${services.resource} ${objectKey(service)}`)) return true;
  const { metadata, spec } = ingress;
  const { defaultBackend, rules = [] } = spec;
  const backends = rules.flatMap(({ http }) => (http?.paths ?? []).map(({ backend }) => backend));
  const isIt = (name?: string, namespace?: string): boolean =>
    name === service.metadata.name && namespace === service.metadata.namespace;
  return [defaultBackend, ...backends].some((backend) => {
    const name = backend?.service?.name ?? '';
    const alias = aliasedService(view.get(services, name, metadata.namespace));
    return isIt(name, metadata.namespace) || isIt(alias?.name, alias?.namespace);
  });
}

function reportProblems(ingress: Ingress, view: View): Plan {
  const actions = ingressProblems(ingress, view).map(({ reason, message }) =>
    eventAction(ingress, 'Warning', reason, message),
  );
  return actions.length > 0 ? { actions, requeueAfterMs: reportAgainMs } : nothing;
}

function reconcileIngress(key: string, view: View): Plan {
  const { name, namespace } = splitObjectKey(key);
  const ingress = view.get(ingresses, name, namespace);
  if (!ingress || ingress.metadata.deletionTimestamp) return nothing;
  if (!isOurs(ingress, view))
    return ingress.status?.loadBalancer?.ingress?.length ? nothing : reportProblems(ingress, view);
  const balancer = view.get(services, httpService.name, httpService.namespace)?.status?.loadBalancer?.ingress ?? [];
  const addresses = balancer.map(({ ip, hostname }) => (ip ? { ip } : { hostname }));
  const isCurrent = equalJson(ingress.status?.loadBalancer?.ingress ?? [], addresses);
  // The new status leads to another call, so the events are not repeated here.
  if (isCurrent) return reportProblems(ingress, view);
  const status = { loadBalancer: { ingress: addresses } };
  return { actions: [updateStatusAction(ingresses, { ...ingress, status })] };
}
