import { chmodSync, copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { installClients } from '@trireme/clients/install-clients';
import { configmaps } from '@trireme/cluster/resources';
import { hasPrograms } from '@trireme/programs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { launchBrowser, visit } from './browser.ts';
import { buildApp } from './built-app.ts';
import { startEmpty } from './demo.ts';
import { installReleases } from './demo-releases.ts';
import { administrator, clientOf } from './served-cluster.ts';

it.skipIf(!hasPrograms('Helm releases in a browser', 'chromium'))(
  'reveals values on request, rolls back with helm, and restores a release',
  async () => {
    // As root, the dashboard runs helm as another user.
    const programs = mkdtempSync(join(tmpdir(), 'trireme-helm-'));
    onTestFinished(() => rmSync(programs, { recursive: true }));
    chmodSync(programs, 0o755);
    copyFileSync((await installClients()).helm, join(programs, 'helm'));
    vi.stubEnv('PATH', `${programs}:${process.env.PATH}`);
    using app = await buildApp();
    const demo = await startEmpty(app.directory);
    onTestFinished(() => demo.close());
    await installReleases(demo.cluster);
    await using browser = await launchBrowser();
    const { page, show, load, faults } = await visit(browser, `${await demo.dashboard(administrator('admin'))}#/`);
    const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
    const rollBack = (query: string) =>
      page.evaluate(
        `fetch('./helm/rollback?namespace=default&name=wiki&${query}', { method: 'POST' }).then((each) => each.status)`,
      );

    await page.locator('a.problem-title', { hasText: 'wiki' }).click();
    await page.getByText('password changed').waitFor();
    expect(await page.content()).not.toContain('hunter');
    await press('Reveal changed values');
    await page.getByText('password: hunter2').waitFor();
    await page.getByText('Revision 1', { exact: true }).click();
    await press('Roll back to this');
    await press('Roll back');
    await page.getByText('Rollback to 1').waitFor();
    const maps = clientOf(demo.cluster, administrator('test')).resource(configmaps);
    expect((await maps.get({ namespace: 'default', name: 'wiki' })).data).toEqual({ theme: 'light' });
    expect([await rollBack('from=2&to=1'), await rollBack('from=3&to=--help')]).toEqual([409, 404]);

    await show('releases');
    await press('Restore');
    await page.getByText('Creates 2 objects').waitFor();
    await press('Restore');
    await page.getByRole('link', { name: 'forum' }).waitFor();

    await load(`${await demo.dashboard({ commonName: 'nobody', organizations: [] })}#/releases?filter=default/wiki`);
    await page.getByText('You may not see this').waitFor();
    expect(await rollBack('from=3&to=1')).toBe(403);
    expect(faults).toEqual([]);
  },
);
