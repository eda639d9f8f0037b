import { launchBrowser, visit } from '@trireme/dashboard-tests/browser';
import { confirm, press, textOf } from '@trireme/dashboard-tests/page-steps';
import { hasPrograms } from '@trireme/programs';
import { describe, expect } from 'vitest';
import { clusterName, startTrireme, trireme } from './run.ts';
import { it } from './space.ts';

describe.skipIf(process.env.E2E_SKIP || !hasPrograms('the dashboard in a browser', 'chromium'))('the dashboard', () => {
  it('forwards a port, debugs an image without a shell, and saves a backup', async ({ space, onTestFinished }) => {
    const serve =
      'cd /tmp; echo "<script>document.write(6*7)</script>" > index.html; head -c 20000000 /dev/zero > large; rm /bin/sh; exec httpd -f -p 8080';
    await space.kubectl(['run', 'web', '--image=busybox:1.36', '--port=8080', '--', 'sh', '-c', serve]);
    const host = startTrireme(['dashboard', '--name', clusterName, '--no-open']);
    onTestFinished(async () => void (await host.stop('SIGINT')));
    const [url] = await host.printed(/http:\/\/127\.0\.0\.1\S+/);
    await using browser = await launchBrowser();
    const { page, faults } = await visit(browser, `${url}#/pods?open=pods/${space.namespace}/web`);

    await press(page, 'Forward a port');
    await press(page, 'Forward');
    const link = page.getByRole('link', { name: /^127/ });
    const large = `${await link.getAttribute('href')}large`;
    await expect.poll(async () => (await (await fetch(large)).bytes()).length).toBe(20_000_000);
    const [tab] = await Promise.all([page.context().waitForEvent('page'), link.click()]);
    await tab.getByText('42').waitFor();
    await tab.close();
    await page.keyboard.press('Escape');

    await press(page, 'Shell');
    await press(page.locator('.dock .banner'), 'Debug');
    await confirm(page, 'Start');
    const screen = () => textOf(page.locator('.xterm-rows:visible'));
    await screen().toContain('#');
    await page.keyboard.type('ps; ls /proc/1/root/tmp\n');
    await screen().toMatch(/httpd.*index\.html/s);
    await page.keyboard.type('exit 3\n');
    await page.getByText('The debug container has ended with exit code 3').waitFor();

    await page.getByRole('link', { name: 'Control plane' }).click();
    await press(page, 'Save now');
    await confirm(page, 'Save');
    const file = await page
      .locator('.lines li', { hasText: /tar\.age.*\ds ago/ })
      .locator('.name')
      .first()
      .textContent();
    expect((await trireme(['backup', 'list', '--name', clusterName])).stdout).toContain(file);
    expect(faults).toEqual([]);
  });
});
