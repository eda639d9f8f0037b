import type {
  MutatingWebhookConfiguration,
  ValidatingWebhookConfiguration,
} from '@trireme/schema/types/admissionregistration/v1';
import { type Finding, failing } from '../finding.ts';
import { explainAnyKind } from '../general/any-kind.ts';
import type { Inquiry } from '../inquiry.ts';
import type { Reading } from '../reads.ts';

export function* explainWebhooks(
  configuration: MutatingWebhookConfiguration | ValidatingWebhookConfiguration,
  inquiry: Inquiry,
): Reading<Finding> {
  const finding = yield* explainAnyKind(configuration, inquiry);
  const { webhooks = [] } = configuration;
  if (finding.state !== 'ok') {
    const isIgnored = webhooks.every(({ failurePolicy }) => failurePolicy === 'Ignore');
    return {
      ...finding,
      message: `has a webhook that cannot answer, so the API ${isIgnored ? 'skips it' : 'refuses the requests that it matches'}`,
    };
  }
  const untrusted = webhooks.find(({ clientConfig }) => clientConfig.service && !clientConfig.caBundle);
  if (!untrusted) return finding;
  return failing(
    configuration,
    'CaBundleMissing',
    `has no caBundle for the webhook ${untrusted.name}, so the API server does not trust its certificate`,
    {
      next: 'Set clientConfig.caBundle, or check the program that should inject it.',
    },
  );
}
