import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { type ServeOptions, serveDashboard, startDashboard } from '@trireme/dashboard-host';
import type { DashboardOptions } from './run-expose.ts';

export { runExpose } from './run-expose.ts';

export async function runServe(settingsFile: string): Promise<void> {
  const server = await serveDashboard(JSON.parse(readFileSync(settingsFile, 'utf8')) as ServeOptions);
  console.log(`The dashboard listens on port ${server.addresses[0]?.port}.`);
  // The first process of a container ignores signals without a handler.
  process.once('SIGTERM', () => void server.close().then(() => process.exit()));
}

/** Serves until the process is ended. Only the address goes to standard output, for scripts. */
export async function runDashboard(options: DashboardOptions): Promise<void> {
  const target = options.target();
  const others = options.otherTargets(target);
  // The address of a dashboard with a viewer's kubeconfig must not open the administrator's one.
  const dashboard = await startDashboard(target, { port: options.port, others: options.allClusters ? others : [] });
  if (others.length > 0 && !options.allClusters) console.error('To switch between your clusters, add --all-clusters.');
  console.error('The dashboard acts with your credentials, so keep this address to yourself. Ctrl-C ends it.');
  console.log(dashboard.url);
  if (options.open) openBrowser(dashboard.singleUseUrl());
}

function openBrowser(url: string): void {
  const opener = process.env.BROWSER || (process.platform === 'darwin' ? 'open' : 'xdg-open');
  const { port } = new URL(url);
  const advise = (): void =>
    console.error(
      `${opener} opened no browser. Open the address yourself; from another machine, first run: ssh -L ${port}:127.0.0.1:${port} THIS_MACHINE`,
    );
  spawn(opener, [url], { stdio: 'ignore', detached: true })
    .once('error', advise)
    .once('exit', (code) => code !== 0 && advise());
}
