import { validatingwebhookconfigurations } from '@trireme/schema/resources';
import type { ValidatingWebhook } from '@trireme/schema/types/admissionregistration/v1';
import type { AdmissionPlugin } from '../admission.ts';
import { type CallDeps, callHook, failedOpen, type HookCall } from './call-hook.ts';
import { asSubresource } from './convert-object.ts';
import { type FindDeps, findCall, isExempt } from './find-calls.ts';
import type { PatchDeps } from './patch-object.ts';
import { createWebhookTable } from './webhook-table.ts';

export type WebhookDeps = CallDeps & FindDeps & PatchDeps;

/** Asks all validating webhooks that match a request at the same time. */
export function validatingWebhooks(deps: WebhookDeps): AdmissionPlugin {
  const table = createWebhookTable<ValidatingWebhook>(deps.store.feed, validatingwebhookconfigurations);
  return {
    name: 'ValidatingAdmissionWebhook',
    handles: (request) => table.hooksOf(request.kind.ref.resource).length > 0 && !isExempt(request),
    async validate(given) {
      const request = asSubresource(given);
      const calls: HookCall[] = [];
      for (const hook of table.hooksOf(request.kind.ref.resource)) {
        const call = await findCall(deps, 'validating', hook, request);
        if (call) calls.push(call);
      }
      const outcomes = await Promise.allSettled(calls.map((call) => callHook(deps, call, request)));
      outcomes.forEach((outcome, i) => {
        if (outcome.status === 'rejected' || outcome.value !== failedOpen) return;
        const key = `failed-open.validating.webhook.admission.k8s.io/round_0_index_${i}`;
        request.auditAnnotations.set(key, calls[i]?.hook.webhook.name ?? '');
      });
      const refusal = outcomes.find((outcome) => outcome.status === 'rejected');
      if (refusal) throw refusal.reason;
    },
  };
}
