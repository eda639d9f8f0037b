import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundledProgram, freePorts, hasPrograms, type Running, run, start } from '@trireme/programs';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { launchBrowser, type Visit, visit } from './browser.ts';

describe.skipIf(!hasPrograms('the dashboard of real processes', 'chromium', 'kubectl'))(
  'the dashboard of real processes',
  () => {
    let home: string;
    let program: string;
    let browser: Browser;
    let host: Running;
    let opened: Visit;

    const options = () => ({
      env: { TRIREME_HOME: home, TRIREME_ROOT: join(program, '../..'), TRIREME_EGRESS: 'off', KUBECONFIG: undefined },
    });
    async function trireme(line: string): Promise<string> {
      const { code, stdout, stderr } = await run(process.execPath, [program, ...line.split(' ')], options());
      expect(code, stdout + stderr).toBe(0);
      return stdout;
    }
    const status = async () => JSON.parse(await trireme('status -o json'));
    const textOf = (selector: string) => expect.poll(() => opened.page.locator(selector).textContent());

    beforeAll(async () => {
      [home, program] = [mkdtempSync(join(tmpdir(), 'trireme-frozen-')), bundledProgram()];
      await trireme(`up --runtime simulated --members 1 --nodes 1 --port ${await freePorts(1)}`);
      host = start(process.execPath, [program, 'dashboard', '--no-open'], options());
      browser = await launchBrowser();
      opened = await visit(browser, (await host.printed(/http:\S+/))[0]);
    });
    afterAll(async () => {
      await browser?.close();
      await host?.stop('SIGKILL');
      await trireme('down');
      rmSync(home, { recursive: true, force: true });
    });

    it.each([false, true])('opens other clusters than the chosen one only with --all-clusters: %s', async (isAll) => {
      const KUBECONFIG = join(home, 'viewer');
      const { clusters } = JSON.parse(await trireme('kubectl config view --raw -o json'));
      const contexts = [{ name: 'viewer', context: { cluster: clusters[0].name, user: 'viewer' } }];
      const users = [{ name: 'viewer', user: { token: 'none' } }];
      writeFileSync(KUBECONFIG, JSON.stringify({ clusters, contexts, users, 'current-context': 'viewer' }));
      const args = [program, 'dashboard', '--no-open', ...(isAll ? ['--all-clusters'] : [])];
      const own = start(process.execPath, args, { env: { ...options().env, KUBECONFIG } });
      onTestFinished(async () => void (await own.stop('SIGKILL')));
      const [url] = await own.printed(/http:\S+/);
      const { headers } = await fetch(url, { redirect: 'manual' });
      const cookie = headers.get('set-cookie')?.split(';')[0] ?? '';
      const other = `${new URL(url).origin}${headers.get('location')}clusters/1/session`;
      expect((await fetch(other, { headers: { cookie } })).status).toBe(isAll ? 200 : 404);
    });

    it.each(['server', 'host'])('shows within ten seconds that the %s is frozen, and recovers', async (part) => {
      const { page, faults } = opened;
      const { pid } = (await status()).processes.find(({ name }: { name: string }) => /^(member|server)/.test(name));
      const send = (signal: NodeJS.Signals): void =>
        void (part === 'host' ? host.stop(signal) : process.kill(pid, signal));
      await page.getByText('Leader').waitFor();
      await page.locator('.verdict', { hasText: 'checked' }).waitFor();
      await textOf('.live').toBe('Live');
      send('SIGSTOP');
      try {
        await page.getByText(/Disconnected. What you see is ([5-9]|1\d)s old/).waitFor({ timeout: 10_000 });
        await textOf('.verdict h1').toBe('The state of the cluster is unknown');
        await textOf('.live').toBe('Stale');
        await textOf('.navigation [aria-current] .badge').toBe('?');
        await page.getByRole('heading', { name: 'Control plane' }).waitFor();
      } finally {
        send('SIGCONT');
      }
      await textOf('.live').toBe('Live');
      await textOf('.verdict h1').not.toContain('unknown');
      expect(faults).toEqual([]);
    });

    it('has the same problems on Home, in why -A and in status, whose verdict stays', async () => {
      expect((await status()).objects).toMatchObject({ problems: [], unread: [] });
      await trireme('kubectl create ingress front --rule front.test/*=absent:80');
      await textOf('.problems').toContain('Service absent does not exist');
      await textOf('.verdict h1').toContain('attention');
      await textOf('.navigation a:has-text("Ingresses") .badge').toBe('1');
      await opened.show('ingresses.networking.k8s.io');
      await textOf('tbody .status').toBe('Service not found');
      const { objects, findings } = await status();
      expect(objects.problems).toEqual(JSON.parse(await trireme('why -A -o json')).problems);
      expect(JSON.stringify(findings)).not.toContain('absent');
      const text = await trireme('status');
      expect(text).toContain('Problem: default/service/absent does not exist');
      expect(text).not.toContain('is healthy');
    });
  },
);
