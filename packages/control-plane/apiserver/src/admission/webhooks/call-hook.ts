import { goQuote, statusErrors } from '@trireme/api-machinery';
import { hasCode, hideSecrets, type JsonValue, messageOf } from '@trireme/base';
import type { Kind } from '@trireme/kinds';
import { randomUuid, type World } from '@trireme/ports';
import { secretValues } from '@trireme/rules/pods';
import type { Secret } from '@trireme/schema/types/core/v1';
import { isSecretKind } from '../../request/secret-kind.ts';
import type { WebhookClient } from '../../webhook/webhook-client.ts';
import type { AdmissionRequest } from '../admission.ts';
import { createReview, type ReviewResponse, readReview, reviewVersionOf } from './admission-review.ts';
import { denialOf, HookFailure } from './hook-failure.ts';
import { credentialsFor, type WebhookUsers } from './webhook-credentials.ts';
import type { HookType, WebhookMetrics } from './webhook-metrics.ts';
import type { Hook } from './webhook-table.ts';

export interface CallDeps extends World {
  readonly client: WebhookClient;
  /** Absent: webhooks get no credentials. */
  readonly users?: WebhookUsers | undefined;
  readonly metrics: WebhookMetrics;
}

/** A webhook that matches a request. */
export interface HookCall {
  readonly hook: Hook;
  /** The kind in which the webhook wants to see the object. */
  readonly seenAs: Kind;
  readonly type: HookType;
}

/** A webhook failed, but its failurePolicy lets the request continue. */
export const failedOpen = Symbol('failed open');

/**
 * Asks a webhook about a request. Returns its JSON patch, if any. Throws a StatusError if it refuses the request, or if it
 * fails and its failurePolicy is 'Fail'.
 */
export async function callHook(
  deps: CallDeps,
  call: HookCall,
  request: AdmissionRequest,
): Promise<JsonValue | undefined | typeof failedOpen> {
  const { webhook } = call.hook;
  const startedMs = deps.time.monotonic();
  const observe = (error?: unknown, isOpen = false): void =>
    deps.metrics.called({
      webhook: webhook.name,
      type: call.type,
      operation: request.operation,
      startedMs,
      error,
      failedOpen: isOpen,
    });
  try {
    const { patch } = await ask(deps, call, request);
    observe();
    return patch;
  } catch (error) {
    const isOpen = error instanceof HookFailure && webhook.failurePolicy === 'Ignore';
    observe(error, isOpen);
    if (!(error instanceof HookFailure)) throw error;
    const secrets = isSecretKind(call.seenAs) ? ([request.object, request.old] as (Secret | undefined)[]) : [];
    deps.logger.log('warn', isOpen ? 'webhook failed, failing open' : 'webhook failed, failing closed', {
      webhook: webhook.name,
      error: hideSecrets(error.message, secrets.flatMap(secretValues)),
    });
    if (isOpen) return failedOpen;
    throw statusErrors.internalError(error.message);
  }
}

async function ask(
  { client, users, random }: CallDeps,
  { hook, seenAs, type }: HookCall,
  request: AdmissionRequest,
): Promise<ReviewResponse> {
  const { name, sideEffects, admissionReviewVersions, clientConfig, timeoutSeconds = 10 } = hook.webhook;
  if (request.dryRun && sideEffects !== 'None' && sideEffects !== 'NoneOnDryRun') {
    throw statusErrors.badRequest(`admission webhook ${goQuote(name)} does not support dry run`);
  }
  const version = reviewVersionOf(admissionReviewVersions);
  if (!version) {
    const reason = 'webhook does not accept known AdmissionReview versions (v1, v1beta1)';
    throw new HookFailure(name, `could not create admission objects: ${reason}`, 400);
  }
  const uid = randomUuid(random);
  const review = await createReview(version, uid, request, seenAs);
  const address = { ...clientConfig, ...(users && credentialsFor(users, clientConfig)) };
  const answer = await client.call(address, review, { timeoutMs: timeoutSeconds * 1000 }).catch((error) => {
    throw new HookFailure(name, `failed to call webhook: ${messageOf(error)}`, hasCode(error, 'refused') ? 500 : 400);
  });
  const response = readResponse(name, answer, { version, uid, mutates: type === 'admit' });
  for (const [key, value] of Object.entries(response.auditAnnotations)) {
    request.auditAnnotations.set(`${name}/${key}`, value);
  }
  request.warnings.push(...response.warnings);
  if (!response.allowed) throw denialOf(name, response.status);
  return response;
}

function readResponse(name: string, ...args: Parameters<typeof readReview>): ReviewResponse {
  try {
    return readReview(...args);
  } catch (error) {
    throw new HookFailure(name, `received invalid webhook response: ${messageOf(error)}`, 503);
  }
}
