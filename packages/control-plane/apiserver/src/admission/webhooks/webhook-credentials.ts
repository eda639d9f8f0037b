import { originOf } from '../../webhook/remote-servers.ts';
import type { WebhookAddress, WebhookCredentials } from '../../webhook/webhook-client.ts';

/** The users of a kubeconfig for admission webhooks. */
export interface WebhookUsers {
  /** By the servers that get them: 'hooks.example.com:8443', 'hook.team.svc', '*.team.svc' or '*'. */
  readonly named: ReadonlyMap<string, WebhookCredentials>;
  /** The user of the current context, for servers that no name matches. */
  readonly current?: WebhookCredentials | undefined;
}

/** The credentials with the most specific name for a webhook, in upstream's order. Only port 443 may be left out. */
export function credentialsFor(
  { named, current }: WebhookUsers,
  address: WebhookAddress,
): WebhookCredentials | undefined {
  // The call of a webhook with an invalid address fails later, where its failurePolicy applies.
  const url = URL.parse(address.service ? originOf(address) : (address.url ?? ''));
  if (!url) return undefined;
  const { hostname, port } = url;
  const targets = port === '' ? [`${hostname}:443`, hostname] : [`${hostname}:${port}`];
  const name = [...targets.flatMap(patternsOf), '*'].find((each) => named.has(each));
  return name === undefined ? current : named.get(name);
}

/** 'a.b.c', '*.b.c', '*.c' */
function patternsOf(target: string): readonly string[] {
  const labels = target.split('.');
  return labels.map((_, i) => (i === 0 ? target : `*.${labels.slice(i).join('.')}`));
}
