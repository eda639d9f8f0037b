import { validatingwebhookconfigurations } from '@trireme/schema/resources';
import type { ValidatingWebhookConfiguration } from '@trireme/schema/types/admissionregistration/v1';
import { defineKind } from '../../define-kind.ts';
import { each, over } from '../../fill.ts';
import { webhookColumns } from '../columns.ts';
import { defaultWebhook } from '../default-match-resources.ts';
import { webhookExpressions } from '../expressions/validate-expressions.ts';
import { validateWebhooks } from '../validate-webhooks.ts';
import { webhookWarnings } from '../webhook-warnings.ts';

export const validatingWebhookConfigurationKind = defineKind<ValidatingWebhookConfiguration>({
  ref: validatingwebhookconfigurations,
  plainFinalizers: true,
  categories: ['api-extensions'],
  hasGeneration: true,
  unconditionalUpdate: false,
  defaults: (object) => over(object, 'webhooks', each(defaultWebhook)),
  validate: ({ webhooks }) => webhookExpressions(webhooks),
  validateCreate: ({ webhooks }) => validateWebhooks(webhooks),
  validateUpdate: ({ webhooks }, old) => validateWebhooks(webhooks, old.webhooks),
  warnings: webhookWarnings,
  columns: webhookColumns,
});
