import { dns1035LabelErrors, type FieldPath, fieldErrors } from '@trireme/api-machinery';
import { isRepeatedAt } from '@trireme/base';
import type { CustomResourceConversion, WebhookConversion } from '@trireme/schema/types/apiextensions/v1';
import { type Findings, mustBeOneOf } from '../../field-rules.ts';
import { bundleErrors, serviceErrors, urlErrors } from '../../webhook-rules.ts';

export interface ConversionOptions {
  /** True to check the certificates too. */
  readonly withBundle: boolean;
}

export function* validateConversion(
  conversion: CustomResourceConversion | undefined,
  spec: FieldPath,
  options: ConversionOptions,
): Findings {
  if (!conversion) return;
  const at = spec.child('conversion');
  const { strategy, webhook } = conversion;
  yield* mustBeOneOf(at.child('strategy'), strategy, ['None', 'Webhook']);
  if (strategy === 'Webhook') {
    yield* validateClient(webhook, at.child('webhookClientConfig'), options);
    yield* validateReviewVersions(webhook?.conversionReviewVersions ?? [], at.child('conversionReviewVersions'));
    return;
  }
  const detail = 'should not be set when strategy is not set to Webhook';
  if (webhook?.clientConfig) yield fieldErrors.forbidden(at.child('webhookClientConfig'), detail);
  if (webhook?.conversionReviewVersions?.length) {
    yield fieldErrors.forbidden(at.child('conversionReviewVersions'), detail);
  }
}

function* validateClient(
  webhook: WebhookConversion | undefined,
  at: FieldPath,
  { withBundle }: ConversionOptions,
): Findings {
  const client = webhook?.clientConfig;
  if (!client) {
    yield fieldErrors.required(at, 'required when strategy is set to Webhook');
    return;
  }
  const { url, service, caBundle } = client;
  if ((url === undefined) === (service === undefined)) {
    yield fieldErrors.required(at, 'exactly one of url or service is required');
  } else if (url !== undefined) yield* urlErrors(url, at.child('url'));
  else if (service) {
    // Upstream confuses these two here, so an error in one names the other.
    const { name, namespace } = service;
    yield* serviceErrors({ ...service, name: namespace, namespace: name }, at.child('service'));
  }
  if (withBundle && caBundle) yield* bundleErrors(caBundle, at.child('caBundle'));
}

const reviewVersions = ['v1', 'v1beta1'];

function* validateReviewVersions(versions: readonly string[], at: FieldPath): Findings {
  if (versions.length === 0) {
    yield fieldErrors.required(at);
    return;
  }
  for (const [i, version] of versions.entries()) {
    if (isRepeatedAt(versions, i)) yield fieldErrors.invalid(at.index(i), version, 'duplicate version');
    else for (const message of dns1035LabelErrors(version)) yield fieldErrors.invalid(at.index(i), version, message);
  }
  if (!versions.some((version) => reviewVersions.includes(version))) {
    yield fieldErrors.invalid(at, versions, `must include at least one of ${reviewVersions.join(', ')}`);
  }
}
