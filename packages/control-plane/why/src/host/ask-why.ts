import { findResource } from '@trireme/client';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { explain } from '../explain.ts';
import type { Explanation } from '../finding.ts';
import type { ExplainOptions } from '../inquiry.ts';
import { createAnswers } from './answers.ts';
import { createClusterReader, type ReaderDeps } from './cluster-reader.ts';
import { parseDestination } from './subject.ts';

export interface WhyDeps extends ReaderDeps, Pick<ExplainOptions, 'maxSchedulingCost'> {
  /** Called between small pieces of work, to let other events run. */
  readonly pause?: () => Promise<void>;
}

export interface Subject {
  /** A resource, or any of its names in kubectl. */
  readonly kind: ResourceRef<ApiObject> | string;
  readonly name: string;
  /** Ignored for kinds without namespaces. */
  readonly namespace: string;
  /** Explains a connection from the object to '[NAMESPACE/]KIND/NAME[:PORT]', 'HOST[:PORT]' or a URL. */
  readonly to?: string | undefined;
}

/** Explains an object. Throws a StatusError if the object itself cannot be read. Other reads that fail are listed in `unread`. */
export async function askWhy(deps: WhyDeps, { kind, name, namespace, to }: Subject): Promise<Explanation> {
  const reader = createClusterReader(deps);
  const ref = typeof kind === 'string' ? findResource(await reader.resources(), kind) : kind;
  const object = await reader.get(ref, { name, namespace });
  const destination = to === undefined ? undefined : parseDestination(await reader.resources(), to, namespace);
  const options = { nowMs: deps.time.now(), maxSchedulingCost: deps.maxSchedulingCost };
  const { value, ...sources } = await createAnswers(reader, deps.pause)(explain(object, options, destination));
  return { apiVersion: 'trireme.dev/v1alpha1', kind: 'Explanation', ...value, ...sources };
}
