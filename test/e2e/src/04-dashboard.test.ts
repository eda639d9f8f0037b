import { launchBrowser, visit } from '@trireme/dashboard-tests/browser';
import { hasPrograms } from '@trireme/programs';
import { describe, expect } from 'vitest';
import { clusterName, startTrireme } from './run.ts';
import { it } from './space.ts';

// All that simulated nodes can show is tested in test/dashboard.
describe.skipIf(process.env.E2E_SKIP || !hasPrograms('the dashboard in a browser', 'chromium'))('the dashboard', () => {
  it('runs a shell in a real container, and shows the members', async ({ space, onTestFinished }) => {
    await space.kubectl(['run', 'box', '--image=busybox:1.36', '--', 'sh', '-c', 'echo started; exec sleep 3600']);
    const host = startTrireme(['dashboard', '--name', clusterName, '--no-open']);
    onTestFinished(async () => void (await host.stop('SIGINT')));
    const [url] = await host.printed(/http:\/\/127\.0\.0\.1\S+/);
    await using browser = await launchBrowser();
    await using opened = await visit(browser, `${url}#/pods?open=pods/${space.namespace}/box&tab=logs`);
    const { page } = opened;
    await page.getByRole('log').getByText('started').waitFor();
    await page.getByRole('button', { name: 'Shell' }).click();
    const screen = () => page.locator('.xterm-rows').textContent();
    await expect.poll(screen).toContain('#');
    // Only the shell computes the answer. The colour makes the terminal set a style, which the page's policy must allow.
    await page.keyboard.type('printf "\\033[38;2;255;128;0m%s on %s\\n" $((6*7)) $(hostname)\n');
    await expect.poll(screen).toContain('42 on box');

    await page.getByRole('link', { name: 'Control plane' }).click();
    await page.getByText('Leader', { exact: true }).waitFor();
    await page
      .getByText(/^Valid for/)
      .first()
      .waitFor();
    await page.locator('.xterm').click();
    await page.keyboard.type('exit 3\n');
    await expect.poll(() => page.locator('.dock .banner').textContent()).toMatch(/exit code.* 3/);
    expect(opened.faults).toEqual([]);
  });
});
