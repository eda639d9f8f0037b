import { loadKubeconfig, readContext, readUser, type UserCredentials } from '@trireme/adapter-credentials';
import type { WebhookCredentials, WebhookServer, WebhookUsers } from '@trireme/apiserver';
import { CodedError, messageOf, toBase64, utf8 } from '@trireme/base';

/** Reads the address of a webhook, and the credentials for it, from the current context of a kubeconfig. */
export function readWebhookKubeconfig(file: string): WebhookServer {
  const { url, tls, authorization } = readContext(file);
  const { ca, cert, key, insecure } = tls;
  return {
    url,
    ...(ca && { caBundle: toBase64(utf8(ca)) }),
    ...(insecure === true && { insecure }),
    ...credentialsOf({ cert, key, authorization }),
  };
}

/** Reads the users of a kubeconfig for admission webhooks. Their names are those of the webhooks' hosts. */
export function readWebhookUsers(file: string): WebhookUsers {
  const fail = (problem: string): never => {
    throw new CodedError('bad-kubeconfig', `read ${file}: ${problem}`);
  };
  const config = loadKubeconfig(file) ?? fail('the file does not exist');
  const named = new Map<string, WebhookCredentials>();
  for (const { name, user } of config.users ?? []) {
    if (user?.exec || user?.['auth-provider']) {
      fail(`its user "${name}" needs a credential plugin; give it a client certificate or a token`);
    }
    let credentials: UserCredentials;
    try {
      credentials = readUser(file, user ?? {});
    } catch (error) {
      return fail(`its user "${name}": ${messageOf(error)}`);
    }
    if (!credentials.cert !== !credentials.key) fail(`its user "${name}" needs both a client certificate and its key`);
    named.set(name, credentialsOf(credentials));
  }
  const { context } = config.contexts?.find(({ name }) => name === config['current-context']) ?? {};
  return { named, current: typeof context?.user === 'string' ? named.get(context.user) : undefined };
}

function credentialsOf({ cert, key, authorization }: UserCredentials): WebhookCredentials {
  return { ...(cert && key && { clientCertificate: { cert, key } }), ...(authorization && { authorization }) };
}
