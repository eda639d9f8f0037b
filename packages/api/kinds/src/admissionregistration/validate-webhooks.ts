import {
  dns1035LabelErrors,
  dnsSubdomainErrors,
  type FieldPath,
  fieldErrors,
  fieldPath,
  semanticEqual,
  validateLabelSelector,
} from '@trireme/api-machinery';
import { isRepeatedAt } from '@trireme/base';
import type {
  MutatingWebhook,
  ValidatingWebhook,
  WebhookClientConfig,
} from '@trireme/schema/types/admissionregistration/v1';
import { type Findings, mustBeOneOfIfSet, mustFit } from '../field-rules.ts';
import { serviceErrors, urlErrors } from '../webhook-rules.ts';
import { validateMatchConditions, validateRule } from './validate-rules.ts';

type Webhook = ValidatingWebhook | MutatingWebhook;
type Webhooks = readonly Webhook[];

const reviewVersions = ['v1', 'v1beta1'];
const withoutSideEffects = ['None', 'NoneOnDryRun'];

function isReviewable({ admissionReviewVersions: versions }: Webhook): boolean {
  return versions.length === 0 || versions.some((version) => reviewVersions.includes(version));
}

const hasUniqueNames = (webhooks: Webhooks): boolean =>
  new Set(webhooks.map(({ name }) => name)).size === webhooks.length;

/** The name must be a domain of at least three parts. */
function* validateName(name: string, path: FieldPath): Findings {
  const messages = dnsSubdomainErrors(name);
  if (name === '') yield fieldErrors.required(path);
  else if (messages.length > 0) yield fieldErrors.invalid(path, name, messages.join(','));
  else if (name.split('.').length < 3) {
    yield fieldErrors.invalid(path, name, 'should be a domain with at least three segments separated by dots');
  }
}

function* validateClient({ url, service }: WebhookClientConfig, path: FieldPath): Findings {
  if ((url === undefined) === (service === undefined)) {
    yield fieldErrors.required(path, 'exactly one of url or service is required');
  } else if (url !== undefined) yield* urlErrors(url, path.child('url'));
  else if (service) yield* serviceErrors(service, path.child('service'));
}

function* validateSideEffects({ sideEffects }: Webhook, isStrict: boolean, path: FieldPath): Findings {
  const supported = isStrict ? withoutSideEffects : [...withoutSideEffects, 'Some', 'Unknown'];
  if (sideEffects) yield* mustBeOneOfIfSet(path, sideEffects, supported);
  else yield fieldErrors.required(path, `must specify one of ${supported.join(', ')}`);
}

function* validateReviewVersions(webhook: Webhook, isStrict: boolean, path: FieldPath): Findings {
  const { admissionReviewVersions: versions } = webhook;
  if (versions.length === 0) yield fieldErrors.required(path, `must specify one of ${reviewVersions.join(', ')}`);
  for (const [i, version] of versions.entries()) {
    if (isRepeatedAt(versions, i)) yield fieldErrors.invalid(path.index(i), version, 'duplicate version');
    else yield* mustFit(dns1035LabelErrors, path.index(i), version);
  }
  if (isStrict && !isReviewable(webhook)) {
    yield fieldErrors.invalid(path, versions, `must include at least one of ${reviewVersions.join(', ')}`);
  }
}

/** Checks the webhooks of a configuration. Objects that break rules of later releases may keep doing so: see `old`. */
export function* validateWebhooks(webhooks: Webhooks = [], old: Webhooks = []): Findings {
  const keepsConditions =
    old.length === webhooks.length &&
    old.length > 0 &&
    webhooks.every(({ matchConditions }, i) => semanticEqual(matchConditions, old[i]?.matchConditions));
  const noSideEffects = old.every(({ sideEffects }) => withoutSideEffects.includes(sideEffects));
  const names = webhooks.map(({ name }) => name);
  for (const [i, webhook] of webhooks.entries()) {
    const path = fieldPath('webhooks').index(i);
    yield* validateName(webhook.name, path.child('name'));
    for (const [at, rule] of (webhook.rules ?? []).entries()) yield* validateRule(rule, path.child('rules').index(at));
    yield* mustBeOneOfIfSet(path.child('failurePolicy'), webhook.failurePolicy, ['Fail', 'Ignore']);
    yield* mustBeOneOfIfSet(path.child('matchPolicy'), webhook.matchPolicy, ['Equivalent', 'Exact']);
    yield* validateSideEffects(webhook, noSideEffects, path.child('sideEffects'));
    const { timeoutSeconds = 10 } = webhook;
    if (timeoutSeconds < 1 || timeoutSeconds > 30) {
      const message = 'the timeout value must be between 1 and 30 seconds';
      yield fieldErrors.invalid(path.child('timeoutSeconds'), timeoutSeconds, message);
    }
    yield* validateLabelSelector(webhook.namespaceSelector, path.child('namespaceSelector'));
    yield* validateLabelSelector(webhook.objectSelector, path.child('objectSelector'));
    if ('reinvocationPolicy' in webhook) {
      yield* mustBeOneOfIfSet(path.child('reinvocationPolicy'), webhook.reinvocationPolicy, ['IfNeeded', 'Never']);
    }
    yield* validateClient(webhook.clientConfig, path.child('clientConfig'));
    if (!keepsConditions) yield* validateMatchConditions(webhook.matchConditions, path.child('matchConditions'));
    yield* validateReviewVersions(webhook, old.every(isReviewable), path.child('admissionReviewVersions'));
    const isRepeated = webhook.name !== '' && isRepeatedAt(names, i);
    if (isRepeated && hasUniqueNames(old)) yield fieldErrors.duplicate(path.child('name'), webhook.name);
  }
}
