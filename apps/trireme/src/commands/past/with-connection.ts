import { createSystemTime } from '@trireme/adapter-system';
import { StatusError } from '@trireme/api-machinery';
import { CodedError } from '@trireme/base';
import { createApiClient, createDiscovery, findResource } from '@trireme/client';
import { meansReleases } from '@trireme/helm-releases/host';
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
  /** As `find`. For the releases of Helm, `ref` is absent. */
  findWithReleases(object: string): Promise<Omit<Subject, 'ref'> & Partial<Subject>>;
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
  const findWithReleases: Connection['findWithReleases'] = async (object) => {
    const [kind, name, ...rest] = object.split('/');
    if (!kind || name === '' || rest.length > 0)
      throw new CodedError('bad-subject', `${action}: write KIND or KIND/NAME, like deploy/web`);
    const served = await discovery.read();
    if (meansReleases(served, kind)) return { name, namespace };
    const ref = findResource(served, kind, 'find');
    return { ref, name, namespace: ref.namespaced ? namespace : undefined };
  };
  const find = async (object: string): Promise<Subject> => {
    const { ref, ...found } = await findWithReleases(object);
    if (ref) return { ref, ...found };
    throw new CodedError(
      'unknown-kind',
      `${action}: a Helm release is no object of the API. See: ./trireme history ${object}`,
    );
  };
  try {
    await work({ transport, time, namespace, find, findWithReleases });
  } catch (cause) {
    throw cause instanceof StatusError ? new CodedError('refused', `${action}: ${cause.message}`, { cause }) : cause;
  } finally {
    await transport.close?.();
  }
}
