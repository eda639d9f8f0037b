import { createSystemTime } from '@trireme/adapter-system';
import { StatusError } from '@trireme/api-machinery';
import { CodedError } from '@trireme/base';
import { createApiClient, createDiscovery, findResource } from '@trireme/client';
import type { HttpTransport, Time } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { accessOf, connect } from '@trireme/target';
import type { PastOptions } from './command-options.ts';

export interface Subject {
  readonly ref: ResourceRef<ApiObject>;
  readonly name: string | undefined;
  /** Undefined for all namespaces, and for a kind without namespaces. */
  readonly namespace: string | undefined;
}

export interface Connection {
  readonly transport: HttpTransport;
  readonly time: Time;
  /** Undefined for all namespaces. */
  readonly namespace: string | undefined;
  /** Resolves 'KIND' or 'KIND/NAME'. */
  find(object: string): Promise<Subject>;
}

/** Runs `work` as the user, and names `action` in the errors of the API. */
export async function withConnection(
  action: string,
  options: PastOptions,
  work: (connection: Connection) => Promise<void>,
): Promise<void> {
  const target = options.target();
  const transport = connect(target);
  const { namespace: own = 'default' } = accessOf(target);
  const time = createSystemTime();
  const namespace = options.allNamespaces ? undefined : (options.namespace ?? own);
  const discovery = createDiscovery(createApiClient(transport, { time }));
  const find = async (object: string): Promise<Subject> => {
    const [kind, name, ...rest] = object.split('/');
    if (!kind || name === '' || rest.length > 0)
      throw new CodedError('bad-subject', `${action}: write KIND or KIND/NAME, like deploy/web`);
    const ref = findResource(await discovery.read(), kind, 'find');
    return { ref, name, namespace: ref.namespaced ? namespace : undefined };
  };
  try {
    await work({ transport, time, namespace, find });
  } catch (cause) {
    throw cause instanceof StatusError ? new CodedError('refused', `${action}: ${cause.message}`, { cause }) : cause;
  } finally {
    await transport.close?.();
  }
}
