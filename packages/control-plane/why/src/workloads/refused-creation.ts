import { selectorOfLabels } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { containersOf, isPodReady } from '@trireme/rules/pods';
import type { ApiObject } from '@trireme/schema';
import {
  limitranges,
  namespaces,
  priorityclasses,
  resourcequotas,
  runtimeclasses,
  serviceaccounts,
  services,
} from '@trireme/schema/resources';
import type { ReplicaSet } from '@trireme/schema/types/apps/v1';
import { eventsOf } from '../events.ts';
import { type Finding, failing, named, notFound, withDetails } from '../finding.ts';
import { missingPort } from '../general/follow-references.ts';
import { followName, type Inquiry } from '../inquiry.ts';
import { podsOf } from '../network/endpoints.ts';
import { accessTo } from '../network/policies.ts';
import { get, list, type Reading } from '../reads.ts';
import { kubectl, kubectlOn, present, titleOf } from '../wording.ts';

/** A finding if the latest attempt of the owner's controller to create an object failed. */
export function* lastRefusal(owner: ApiObject, inquiry: Inquiry): Reading<Finding | undefined> {
  const attempt = (yield* eventsOf(owner)).find(
    ({ reason }) => reason === 'FailedCreate' || reason === 'SuccessfulCreate',
  );
  return attempt?.reason === 'FailedCreate' ? yield* refusedCreation(owner, attempt.message ?? '', inquiry) : undefined;
}

/** `error`: the answer of the API to the owner's controller. */
export function* refusedCreation(owner: ApiObject, error: string, inquiry: Inquiry): Reading<Finding> {
  const message = `cannot create ${owner.kind === 'CronJob' ? 'Jobs' : 'pods'}`;
  const rule = refusingRule(owner, error);
  if (rule)
    return failing(owner, 'CreationRefused', message, {
      causes: [withDetails(rule, yield* amountSources(owner, error))],
    });
  const isWebhookDown = error.includes('failed calling webhook');
  const [, service, namespace, port = 443] = isWebhookDown
    ? (/https:\/\/([\w-]+)\.([\w-]+)\.svc(?::(\d+))?/.exec(error) ?? [])
    : [];
  const [, runtimeClass] = /RuntimeClass "([^"]+)" not found/.exec(error) ?? [];
  return failing(owner, 'CreationRefused', message, {
    details: [error.replace(/^.*? is forbidden: /, '')],
    causes: [
      ...(service && !/x509|tls:/.test(error)
        ? yield* webhookServer(owner, service, namespace, Number(port), inquiry)
        : []),
      ...(runtimeClass ? yield* followName(inquiry, runtimeclasses, runtimeClass) : []),
      ...(yield* limitingRanges(owner, error)),
    ],
    next:
      isWebhookDown && /x509|tls:/.test(error)
        ? 'Make the caBundle of the webhook and the certificate of its server match. The certificate must be valid for SERVICE.NAMESPACE.svc.'
        : isWebhookDown
          ? 'Repair the server of the webhook, and exempt its own pods from it. If it was uninstalled, delete its configuration.'
          : 'Change the template, or the LimitRange, policy or webhook that refuses it.',
  });
}

function refusingRule(owner: ApiObject, error: string): Finding | undefined {
  const { namespace = '' } = owner.metadata;
  const [, verb, quotaName, amounts = ''] = /(exceeded|failed) quota: ([\w.-]+)[,:] (.*)/.exec(error) ?? [];
  if (quotaName) {
    const quota = named(resourcequotas, quotaName, namespace);
    return verb === 'exceeded'
      ? failing(quota, 'QuotaExceeded', 'has too little left', {
          details: [amounts],
          next: 'Raise the quota, or use less in this namespace.',
          command: kubectlOn(quota, 'edit'),
        })
      : failing(quota, 'QuotaNeedsResources', 'admits only pods that state their resources', {
          details: [amounts],
          next: 'Set these resources in the template, or give defaults in a LimitRange.',
        });
  }
  const [, account] = /serviceaccounts? "([^"]+)" not found/.exec(error) ?? [];
  if (account)
    return notFound(named(serviceaccounts, account, namespace), {
      command: kubectl(owner, 'create serviceaccount', account),
    });
  const [, priority] = /no PriorityClass with name (\S+) was found/.exec(error) ?? [];
  if (priority) return notFound(named(priorityclasses, priority));
  const [, level, violations = ''] = /violates PodSecurity "([^"]+)": (.*)/.exec(error) ?? [];
  if (!level) return undefined;
  return failing(named(namespaces, namespace), 'PodSecurity', `enforces the Pod Security level ${level}`, {
    details: violations.split(/(?<=\)), /),
    next: 'Correct these fields in the template.',
  });
}

/** The API's answer does not name the LimitRange, nor that a limit came from its defaults. */
function* limitingRanges({ metadata: { namespace } }: ApiObject, error: string): Reading<readonly Finding[]> {
  const [, resource = '', limit] = /must be less than or equal to (\S+) limit(?: of ([\w.]+))?/.exec(error) ?? [];
  const [, bound, bounded = ''] = /\b(max|min)imum (\S+) usage per/.exec(error) ?? [];
  if (!resource && !bound) return [];
  return ((yield* list(limitranges, { namespace })) ?? []).flatMap((range) =>
    (range.spec?.limits ?? []).flatMap((item) => {
      const [given, edge] = [item.default?.[resource], item[bound === 'max' ? 'max' : 'min']?.[bounded]];
      const [message] = present(
        given &&
          given === (limit ?? given) &&
          `gives a default ${resource} limit of ${given}, which is below the request`,
        edge && `sets a ${bound}imum of ${edge} ${bounded} for each ${item.type}`,
      );
      return message
        ? failing(range, 'LimitRangeViolated', message, {
            next: 'Set requests and limits in the template that fit it, or change the LimitRange.',
          })
        : [];
    }),
  );
}

function* webhookServer(
  owner: ApiObject,
  name: string,
  namespace: string | undefined,
  port: number,
  inquiry: Inquiry,
): Reading<readonly Finding[]> {
  const service = yield* get(services, name, namespace);
  const causes = yield* followName(inquiry, services, name, namespace);
  const selector = typeof service === 'object' ? service.spec?.selector : undefined;
  const labels = (owner as Partial<ReplicaSet>).spec?.template?.metadata?.labels;
  if (
    typeof service === 'object' &&
    selector &&
    owner.metadata.namespace === namespace &&
    selectorOfLabels(selector).matches(labels) &&
    !(yield* podsOf(service))?.some(isPodReady)
  ) {
    return [
      failing(service, 'NoEndpoints', 'serves the webhook with these very pods, so the webhook blocks its own server', {
        next: 'Exempt these pods by the namespaceSelector or objectSelector of the webhook, or set failurePolicy: Ignore until they run.',
      }),
    ];
  }
  const advice = {
    next: 'If the server of the webhook was uninstalled, delete its configuration. Otherwise start it, or correct its Service.',
    command: 'kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations',
  };
  if (causes.length > 0 || typeof service !== 'object')
    return causes.map((cause) =>
      ['NotFound', 'SelectorMatchesNothing'].includes(cause.reason) ? { ...cause, ...advice } : cause,
    );
  const { causes: closed, notes } = yield* accessTo(service);
  const narrow = failing(service, 'ClosedByPolicy', 'has network policies that may not admit the API server', {
    isGuess: true,
    details: notes,
    next: 'The API server is no pod. Admit its addresses, or all clients, at the port of the webhook.',
  });
  return [...missingPort(service, port, 'the webhook'), ...closed, ...(notes.length > 0 ? [narrow] : [])];
}

/** The amounts in a quota's refusal that the template's main containers do not show: defaults, and those of init containers. */
function* amountSources(owner: ApiObject, error: string): Reading<readonly string[]> {
  const [, part = 'requests', resource] =
    /exceeded quota: \S+ requested: (?:(limits|requests)\.)?(cpu|memory|ephemeral-storage)=/.exec(error) ?? [];
  const spec = (owner as Partial<ReplicaSet>).spec?.template?.spec;
  if (!resource || !spec) return [];
  const isLimit = part === 'limits';
  const [fallback] = ((yield* list(limitranges, { namespace: owner.metadata.namespace })) ?? []).flatMap((range) =>
    (range.spec?.limits ?? []).flatMap((item) => {
      const amount = getOwn(isLimit ? item.default : item.defaultRequest, resource);
      return present(amount && `${amount}, the default of ${titleOf(range)}`);
    }),
  );
  return containersOf(spec)
    .flatMap((container) => {
      const { limits, requests } = container.resources ?? {};
      const own = getOwn(isLimit ? limits : { ...limits, ...requests }, resource);
      const isInit = !spec.containers.includes(container);
      const amount = own ? isInit && own : fallback;
      return present(
        amount && `the ${isInit ? 'init ' : ''}container "${container.name}" has ${part}.${resource}=${amount}`,
      );
    })
    .slice(0, 5);
}
