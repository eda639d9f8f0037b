import { CodedError } from '@trireme/base';
import { serviceaccounts } from '@trireme/schema/resources';
import { parseServiceAccount } from '../service-account-name.ts';
import type { ServedCluster } from './create-cluster.ts';

/** As long as the cluster's certificates, so that a test can move the clock. */
const expirationSeconds = 30 * 86_400;

/**
 * A kubeconfig with the token and the namespace of a service account, such as 'shop/operator', for tests of its permissions. The
 * account must exist.
 */
export async function serviceAccountKubeconfig(
  cluster: Pick<ServedCluster, 'client' | 'kubeconfig'>,
  account: string,
): Promise<string> {
  if (!cluster.kubeconfig)
    throw new CodedError('bad-options', 'make a kubeconfig: the cluster has no address. Create it with https: true.');
  const { namespace, name } = parseServiceAccount(account);
  const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: { expirationSeconds } };
  const { status } = await cluster.client
    .resource(serviceaccounts)
    .createSubresource<object, { status: { token: string } }>({ namespace, name }, 'token', request);
  const config = JSON.parse(cluster.kubeconfig);
  config.users = [{ name, user: { token: status.token } }];
  Object.assign(config.contexts[0].context, { user: name, namespace });
  return `${JSON.stringify(config, null, 2)}\n`;
}
