import type { Command } from 'commander';
import {
  examples,
  file,
  hostName,
  integerIn,
  nonEmpty,
  unlessDryRun,
  withParentOptions,
  withUserCluster,
} from '../options/index.ts';
import type { DashboardOptions, ExposeOptions } from './run-expose.ts';

const load = () => import('./run-dashboard.ts');

export function registerDashboard(program: Command): void {
  const dashboard = withUserCluster(
    program
      .command('dashboard')
      .description('open the dashboard in a browser, for this or any other Kubernetes cluster')
      .option('--no-open', 'print the address, and start no browser')
      .option('--port <port>', 'the port on 127.0.0.1 (default: a free one)', integerIn(0, 65_535))
      .option('--all-clusters', "let the address open this machine's clusters and all contexts of the kubeconfig")
      .addHelpText(
        'after',
        examples(
          'dashboard',
          'dashboard --all-clusters',
          'dashboard --no-open --port 8800',
          'dashboard --context production',
        ),
      ),
    'reads',
  ).action(async (options: DashboardOptions) => (await load()).runDashboard(options));
  withUserCluster(
    dashboard
      .command('expose')
      .description('run the dashboard in the cluster, for users who sign in with a token or with OpenID')
      .option('--host <name>', 'also create an Ingress for this host', hostName)
      .option(
        '--tls-secret <name>',
        "the host's certificate, in namespace trireme-dashboard (default: a self-signed one)",
        nonEmpty,
      )
      .option('--oidc-issuer-url <url>', 'sign users in at this OpenID provider, which the servers trust', nonEmpty)
      .option(
        '--oidc-client-id <id>',
        "the provider's client; its redirect URI is https://HOST/login/callback",
        nonEmpty,
      )
      .option('--oidc-client-secret-file <file>', 'the secret of the client, unless it is public', file)
      .option('--oidc-scopes <scopes>', 'the scopes to ask for', 'openid email profile')
      .option('--oidc-ca-file <file>', "the CA of the provider (default: the system's)", file)
      .option('--dry-run', 'print the manifests, and change nothing')
      .addHelpText(
        'after',
        examples('dashboard expose', 'dashboard expose --host dashboard.example.com --tls-secret certificate'),
      ),
    unlessDryRun,
  ).action(async (_options: unknown, command: Command) =>
    (await load()).runExpose(withParentOptions<ExposeOptions>(command)),
  );
  dashboard
    .command('serve', { hidden: true })
    .description('serve the dashboard in its pod')
    .argument('<settings>', 'the JSON file that `expose` has made')
    .action(async (settings: string) => (await load()).runServe(settings));
}
