import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { installClients, newestMinor } from '@trireme/clients/install-clients';
import { hasPrograms, run } from '@trireme/programs';
import { expect, it, onTestFinished } from 'vitest';
import { launchBrowser, visit } from './browser.ts';
import { buildApp } from './built-app.ts';
import { startEmpty } from './demo.ts';
import { confirm, press, textOf } from './page-steps.ts';
import { administrator } from './served-cluster.ts';

/** Each version has another port, and another kind of probe and source of a variable than the one before. */
function manifestOf(version: number) {
  const [labels, isOdd] = [{ app: 'web' }, version % 2 === 1];
  const container = {
    name: 'web',
    image: 'redis:7.4',
    ports: [{ name: 'http', containerPort: 8000 + version }],
    readinessProbe: { [isOdd ? 'httpGet' : 'tcpSocket']: { port: 'http' } },
    env: [{ name: 'A', ...(isOdd ? { value: 'a' } : { valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }) }],
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  const spec = { replicas: 0, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec };
}

it.skipIf(!hasPrograms('repairs in a browser', 'chromium')).each(['kubectl', 'helm'])(
  'lets %s apply on the client after Roll back, Restore and Edit',
  async (owner) => {
    const { helm, kubectls } = await installClients();
    const cwd = mkdtempSync(join(tmpdir(), 'next-apply-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    mkdirSync(join(cwd, 'web/templates'), { recursive: true });
    writeFileSync(join(cwd, 'web/Chart.yaml'), '{ apiVersion: v2, name: web, version: 1.0.0 }');
    using app = await buildApp();
    const demo = await startEmpty(app.directory);
    onTestFinished(() => demo.close());
    const env = { HOME: cwd, KUBECONFIG: (await demo.target(administrator('pipeline'))).kubeconfig };
    const call = async (line: string, program = kubectls.get(newestMinor) ?? ''): Promise<string> => {
      const { code, stdout, stderr } = await run(program, line.split(' '), { env, cwd });
      expect(code, stderr).toBe(0);
      return stdout;
    };
    const apply = async (version: number): Promise<void> => {
      writeFileSync(join(cwd, 'web/templates/web.yaml'), `---\n${JSON.stringify(manifestOf(version))}`);
      await (owner === 'helm'
        ? call('upgrade -i web ./web --server-side=false', helm)
        : call('apply -f web/templates'));
      await call('rollout status deploy/web');
    };
    await apply(1);
    const at = new Date(demo.cluster.time.now() + 1).toISOString();
    await apply(2);
    await using browser = await launchBrowser();
    const web = 'deployments.apps?open=deployments.apps/default/web';
    const { page, show, faults } = await visit(browser, `${await demo.dashboard(administrator('admin'))}#/${web}`);
    const repair = async (button: string, verb = button): Promise<void> => {
      await press(page, button);
      if (owner === 'kubectl') return await confirm(page, verb);
      await textOf(page.getByRole('alert')).toContain('Use "helm rollback"');
      await press(page.getByRole('dialog'), 'Cancel');
    };

    await repair('Roll back');
    await apply(2);
    await show(`${web}&at=${at}`);
    await repair('Restore');
    await apply(4);
    // A return to the manifest is always allowed.
    await show(web);
    await call('rollout undo deploy/web');
    await call('rollout status deploy/web');
    await page.reload();
    await press(page, 'Roll back');
    await confirm(page, 'Roll back');
    await apply(4);
    await show(`${web}&tab=edit`);
    await page.locator('.cm-content[contenteditable=true]').press('ControlOrMeta+a');
    await page.keyboard.press('Backspace');
    const { metadata } = JSON.parse(await call('get deploy/web -o json'));
    await page.keyboard.insertText(JSON.stringify({ ...manifestOf(5), metadata }));
    await repair('Review', 'Apply');
    await apply(6);
    expect(faults).toEqual([]);
  },
);
