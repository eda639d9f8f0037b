import { createSystemTime } from '@trireme/adapter-system';
import { StatusError } from '@trireme/api-machinery';
import { CodedError, escapeControls, messageOf } from '@trireme/base';
import { createApiClient, createDiscovery, objectPath } from '@trireme/client';
import { connectCluster } from '@trireme/local-cluster';
import { readHistoryStatus, requestJson, transportAt } from '@trireme/past/host';
import type { HttpTransport, Time } from '@trireme/ports';
import { type Explanation, formatExplanation } from '@trireme/why';
import { askWhy, findResource, parseSubject, watchWhy } from '@trireme/why/host';
import type { WhyOptions } from './command-options.ts';

/** `object`: 'KIND/NAME'. */
export async function runWhy(object: string, options: WhyOptions): Promise<void> {
  const { kind, name } = parseSubject(object);
  const { transport, namespace } = connectCluster(options);
  const subject = { kind, name, namespace: options.namespace ?? namespace };
  const deps = { transport, time: createSystemTime() };
  const isJson = options.output === 'json';
  try {
    if (options.watch) {
      const onError = (error: unknown): void => console.error(`${escapeControls(messageOf(error))}; trying again`);
      await printChanges(watchWhy(deps, subject, onError), isJson);
      console.error(`${object} is gone`);
    } else {
      const explanation = await (options.at === undefined ? askWhy(deps, subject) : askAt(deps, subject, options.at));
      process.stdout.write(isJson ? `${JSON.stringify(explanation, null, 2)}\n` : formatExplanation(explanation));
    }
  } catch (cause) {
    if (!(cause instanceof StatusError)) throw cause;
    throw new CodedError('not-explained', `explain ${object}: ${withNextStep(cause, kind, options.at)}`, { cause });
  } finally {
    await transport.close?.();
  }
}

/** The server explains the past, because it knows which reads have one. */
async function askAt(
  { transport, time }: { readonly transport: HttpTransport; readonly time: Time },
  subject: { readonly kind: string; readonly name: string; readonly namespace: string },
  atMs: number,
): Promise<Explanation> {
  await readHistoryStatus(transport);
  const ref = findResource(await createDiscovery(createApiClient(transport, { time })).read(), subject.kind);
  return await requestJson(
    transportAt(transport, { at: new Date(atMs).toISOString() }),
    objectPath(ref, subject, 'why'),
  );
}

async function printChanges(explanations: AsyncIterable<Explanation>, isJson: boolean): Promise<void> {
  let shown = '';
  for await (const explanation of explanations) {
    const text = isJson ? JSON.stringify(explanation) : formatExplanation(explanation);
    if (text !== shown) console.log(isJson ? text : `--- ${new Date().toTimeString().slice(0, 8)}\n${text}`);
    shown = text;
  }
}

function withNextStep({ status: { code }, message }: StatusError, kind: string, atMs: number | undefined): string {
  if (code === 404 && atMs !== undefined)
    return `${message} at that time. See when it existed with: ./trireme history ${kind} -A`;
  if (code === 404) return `${message}. Look for its name and namespace with: kubectl get ${kind} -A`;
  return code === 401 || code === 403 ? `${message}. Use a context that may read this object` : message;
}
