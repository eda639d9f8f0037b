import type { WebhookServer } from '@trireme/apiserver';
import { toBase64, utf8 } from '@trireme/base';
import { readContext } from './kubeconfig-context.ts';

/** Reads the address of a webhook, and the credentials for it, from the current context of a kubeconfig. */
export function readWebhookKubeconfig(file: string): WebhookServer {
  const { url, tls, authorization } = readContext(file);
  const { ca, cert, key, insecure } = tls;
  return {
    url,
    ...(ca && { caBundle: toBase64(utf8(ca)) }),
    ...(insecure === true && { insecure }),
    ...(cert && key && { clientCertificate: { cert, key } }),
    ...(authorization && { authorization }),
  };
}
