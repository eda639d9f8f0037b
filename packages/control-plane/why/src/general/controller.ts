import { type ApiObject, parseGvk } from '@trireme/schema';
import * as api from '@trireme/schema/resources';
import type { CustomResourceDefinition } from '@trireme/schema/types/apiextensions/v1';
import type { Deployment, StatefulSet } from '@trireme/schema/types/apps/v1';
import type { ClusterRole, Role } from '@trireme/schema/types/rbac/v1';
import { type Finding, failing } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { variablesOf } from '../pod/settings.ts';
import { collect, get, list, type Reading, servedResources } from '../reads.ts';
import { scaledToZero } from '../workloads/replicas.ts';

/** Undefined for a built-in kind, and if the definition cannot be read. */
export function* definitionOf({ apiVersion, kind }: ApiObject): Reading<CustomResourceDefinition | undefined> {
  const group = parseGvk(apiVersion, kind)?.group ?? '';
  if (!group.includes('.')) return undefined;
  const ref = (yield* servedResources()).find((each) => each.group === group && each.kind === kind);
  const found = ref && (yield* get(api.customresourcedefinitions, `${ref.resource}.${group}`));
  return typeof found === 'object' ? found : undefined;
}

/** False if the schema leaves no room for a status, as for kinds that are only settings. */
export function mayHaveStatus({ spec }: CustomResourceDefinition): boolean {
  return spec.versions.some(({ subresources, schema }) => {
    const root = schema?.openAPIV3Schema;
    return subresources?.status || root?.properties?.status || root?.['x-kubernetes-preserve-unknown-fields'];
  });
}

export interface Controllers {
  readonly workloads: readonly ApiObject[];
  readonly causes: readonly Finding[];
}

/**
 * The likely controllers of a custom kind: the workloads whose account may watch it by a role that names its API group.
 * `watched`: a namespace in which they have not reported on an object.
 */
export function* controllersOf(
  { spec }: CustomResourceDefinition,
  inquiry: Inquiry,
  watched?: string,
): Reading<Controllers> {
  const has = (values: readonly string[] | undefined, wanted: string) =>
    values?.some((each) => each === wanted || each === '*');
  const watches = ({ rules }: Role | ClusterRole): boolean =>
    (rules ?? []).some(
      ({ apiGroups, resources, verbs }) =>
        apiGroups?.includes(spec.group) && has(resources, spec.names.plural) && has(verbs, 'watch'),
    );
  // Roles such as view and admin collect the rules of all operators.
  const clusterRoles = ((yield* list(api.clusterroles)) ?? []).filter(({ aggregationRule }) => !aggregationRule);
  const roles = [...clusterRoles, ...((yield* list(api.roles)) ?? [])].filter(watches);
  if (roles.length === 0) return { workloads: [], causes: [] };
  const bindings = [...((yield* list(api.clusterrolebindings)) ?? []), ...((yield* list(api.rolebindings)) ?? [])];
  const accounts = bindings
    .filter(({ roleRef, metadata: { namespace } }) =>
      roles.some(
        ({ kind, metadata }) =>
          kind === roleRef.kind && metadata.name === roleRef.name && (metadata.namespace ?? namespace) === namespace,
      ),
    )
    .flatMap(({ subjects, metadata }) =>
      (subjects ?? [])
        .filter(({ kind }) => kind === 'ServiceAccount')
        .map(({ name, namespace }) => ({
          name,
          namespace: namespace ?? metadata.namespace,
          reach: metadata.namespace,
        })),
    );
  const workloads = yield* collect(new Set(accounts.map(({ namespace }) => namespace)), (namespace) =>
    collect([api.deployments, api.statefulsets], function* (ref) {
      return ((yield* list<Deployment | StatefulSet>(ref, { namespace })) ?? []).filter((workload) => {
        const name = workload.spec.template.spec?.serviceAccountName ?? 'default';
        return accounts.some((account) => account.namespace === namespace && account.name === name);
      });
    }),
  );
  const causes = yield* collect(workloads, function* (workload) {
    return workload.spec.replicas === 0 ? [scaledToZero(workload)] : yield* inquiry.follow(workload);
  });
  if (causes.length > 0 || !watched) return { workloads, causes };
  const isPermitted = accounts.some(({ reach = watched }) => reach === watched);
  const elsewhere = yield* collect(workloads, function* (workload) {
    const scope =
      (yield* narrowScope(workload, watched)) ??
      (isPermitted ? undefined : `no binding lets it watch ${spec.names.plural} there`);
    const next = `Let the operator watch ${watched}, or move the object to a namespace that it watches.`;
    const extras = { isGuess: true, details: [scope ?? ''], next };
    return scope ? [failing(workload, 'NamespaceNotWatched', `does not watch the namespace ${watched}`, extras)] : [];
  });
  return { workloads, causes: elsewhere.length === workloads.length ? elsewhere : [] };
}

/** The variable or the flag that keeps an operator out of the namespace. */
function* narrowScope({ metadata, spec }: Deployment | StatefulSet, namespace: string): Reading<string | undefined> {
  const settings = yield* collect(spec.template.spec?.containers ?? [], function* (container) {
    const { env = [], command = [], args = [] } = container;
    const variables = [
      ...(yield* variablesOf({ metadata }, container)),
      ...env
        .filter(({ valueFrom }) => valueFrom?.fieldRef?.fieldPath === 'metadata.namespace')
        .map(({ name }) => ({ name, value: metadata.namespace ?? '' })),
    ];
    const line = [...command, ...args]
      .join(' ')
      .replace(/\$\((\w+)\)/g, (_, name) => variables.find((each) => each.name === name)?.value ?? '');
    const flags = [...line.matchAll(/(--(?:watch-)?namespaces?)[= ](\w[\w,-]*)/g)].map(([, name = '', value = '']) => ({
      name,
      value,
    }));
    return [
      ...variables.filter(({ name }) => /(WATCH|WATCHED|TARGET)_NAMESPACE|NAMESPACES?_TO_WATCH/.test(name)),
      ...flags,
    ];
  });
  const isWatched = settings.some(({ value }) =>
    value.split(/[, ]+/).some((each) => ['', '*', namespace].includes(each)),
  );
  return settings[0] && !isWatched ? `it has ${settings[0].name}=${settings[0].value}` : undefined;
}
