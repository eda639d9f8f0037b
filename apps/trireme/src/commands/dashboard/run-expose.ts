import { createSystemTime } from '@trireme/adapter-system';
import { readUserText } from '@trireme/adapter-terminal';
import { isStatus } from '@trireme/api-machinery';
import { CodedError, type JsonObject } from '@trireme/base';
import { type ApiClient, createApiClient } from '@trireme/client';
import { dashboardManifests, dashboardNamespace, proxyPath } from '@trireme/dashboard-host';
import { statusPath } from '@trireme/membership';
import { readBody } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { deployments, ingresses, namespaces, secrets, services } from '@trireme/schema/resources';
import { formatYaml } from '@trireme/schema/yaml';
import { accessOf, connect, type Target } from '@trireme/target';
import type { ClusterOptions } from '../options/index.ts';

export interface DashboardOptions extends ClusterOptions {
  readonly open: boolean;
  readonly port?: number;
  readonly allClusters?: boolean;
  otherTargets(chosen: Target): readonly Target[];
}

export interface ExposeOptions extends ClusterOptions {
  readonly host?: string;
  readonly tlsSecret?: string;
  readonly oidcIssuerUrl?: string;
  readonly oidcClientId?: string;
  readonly oidcClientSecretFile?: string;
  readonly oidcScopes: string;
  readonly oidcCaFile?: string;
  readonly dryRun?: boolean;
}

const kinds: readonly ResourceRef<ApiObject>[] = [namespaces, secrets, deployments, services, ingresses];

/** The options are the whole setting: a second run replaces those of the first. */
export async function runExpose(options: ExposeOptions): Promise<void> {
  const { host, tlsSecret } = options;
  if (tlsSecret && !host) throw refusal('--tls-secret needs --host');
  const openId = openIdOf(options);
  const target = options.target();
  const transport = connect(target);
  const { name: context } = accessOf(target);
  try {
    const objects = dashboardManifests({ cluster: context, host, tlsSecret, openId });
    if (options.dryRun)
      return void process.stdout.write(objects.map((each) => formatYaml(each as unknown as JsonObject)).join('---\n'));
    const client = createApiClient(transport, { time: createSystemTime() });
    await requireTrireme(client, context);
    for (const ref of kinds)
      await apply(
        client,
        ref,
        objects.find(({ kind }) => kind === ref.kind),
      );
  } finally {
    await transport.close?.();
  }
  const lines = [
    `The dashboard starts in namespace ${dashboardNamespace} of ${context}. It has no rights of its own.`,
    `  wait for it:   kubectl -n ${dashboardNamespace} rollout status deployment/dashboard`,
    ...(host ? [`  open it:       https://${host}/ (its address: kubectl -n ${dashboardNamespace} get ingress)`] : []),
    `  kubectl proxy: http://localhost:8001${proxyPath}`,
    ...(openId ? [] : ['  get a token:   kubectl create token SERVICE_ACCOUNT']),
    `  remove it:     kubectl delete namespace ${dashboardNamespace}`,
  ];
  console.log(lines.join('\n'));
}

function refusal(problem: string): CodedError {
  return new CodedError('bad-options', `expose the dashboard: ${problem}`);
}

function openIdOf({ host, oidcIssuerUrl: issuerUrl, oidcClientId: clientId, ...options }: ExposeOptions) {
  const { oidcClientSecretFile: secretFile, oidcCaFile: caFile } = options;
  if (!(issuerUrl ?? clientId ?? secretFile ?? caFile)) return undefined;
  if (!issuerUrl || !clientId || !host) throw refusal('OpenID needs --oidc-issuer-url, --oidc-client-id and --host');
  if (!URL.canParse(issuerUrl) || !issuerUrl.startsWith('https://'))
    throw refusal('--oidc-issuer-url must be a URL that begins with https://');
  const scopes = [...new Set(['openid', ...options.oidcScopes.split(/[\s,]+/)])].filter(Boolean).join(' ');
  const clientSecret = secretFile && readUserText(secretFile).trim();
  return { issuerUrl, clientId, clientSecret, scopes, ca: caFile && readUserText(caFile), url: `https://${host}/` };
}

/** Only nodes of Trireme can build the image. */
async function requireTrireme(client: ApiClient, context: string): Promise<void> {
  const { status, body } = await client.raw({ method: 'GET', path: statusPath, headers: {} });
  await readBody(body, 0);
  if (status === 404)
    throw refusal(`${context} has no servers of Trireme. Open it from your machine: ./trireme dashboard`);
}

/** Without an object, deletes the one of an earlier run. */
async function apply(client: ApiClient, ref: ResourceRef<ApiObject>, object: ApiObject | undefined): Promise<void> {
  const target = { namespace: dashboardNamespace, name: object?.metadata.name ?? 'dashboard' };
  const resource = client.resource(ref);
  if (object) {
    const patch = { type: 'apply', body: object as unknown as JsonObject } as const;
    return void (await resource.patch(target, patch, { fieldManager: 'trireme-dashboard-expose', force: true }));
  }
  await resource.delete(target).catch((error: unknown) => {
    if (!isStatus(error, 'NotFound')) throw error;
  });
}
