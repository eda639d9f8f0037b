import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { BrowserContextOptions } from 'playwright-core';
import { launchBrowser, visit } from './browser.ts';
import { buildApp } from './built-app.ts';
import { startDemo, startEmpty } from './demo.ts';
import { installReleases } from './demo-releases.ts';
import { startEveryKind } from './every-kind.ts';
import {
  enter,
  loginScene,
  type Scene,
  scenesOfDemo,
  scenesOfEmptyCluster,
  scenesOfEveryKind,
  scenesOfReleases,
  scenesOfViewer,
} from './scenes.ts';
import { administrator } from './served-cluster.ts';

// Takes a picture of every view into dist/screenshots, and the pictures of the docs into docs/images.
const { values } = parseArgs({
  options: { hours: { type: 'string', default: '0.95' }, 'docs-only': { type: 'boolean', default: false } },
});
const historyMs = Number(values.hours) * 3_600_000;
if (!(historyMs >= 120_000 && historyMs <= 86_400_000))
  throw new Error(`--hours ${values.hours}: give the length of the demo's history, from 0.04 to 24`);

const root = join(import.meta.dirname, '../../..');
const output = join(root, 'dist/screenshots');
const phone = { viewport: { width: 390, height: 844 }, deviceScaleFactor: 2, hasTouch: true, isMobile: true };
const looks: Readonly<Record<string, BrowserContextOptions>> = {
  light: { colorScheme: 'light' },
  dark: { colorScheme: 'dark' },
  phone,
};
const inDocs: Readonly<Record<string, string>> = {
  'home-light': 'dashboard.png',
  'object-dark': 'dashboard-object.png',
};

rmSync(output, { recursive: true, force: true });
mkdirSync(output, { recursive: true });
using app = await buildApp();
await using browser = await launchBrowser();

async function takePictures(url: string, scenes: readonly Scene[]): Promise<void> {
  for (const [look, options] of Object.entries(looks)) {
    const wanted = scenes.filter(({ name }) => !values['docs-only'] || inDocs[`${name}-${look}`]);
    if (wanted.length === 0) continue;
    await using opened = await visit(browser, url, options);
    const { page } = opened;
    for (const scene of wanted) {
      const name = `${scene.name}-${look}`;
      // A phone has no room for sparklines.
      await enter(opened, {
        ...scene,
        ready: scene.ready.map((each) => (look === 'phone' ? each.replace('.table .spark', '.table') : each)),
      });
      // Between their crashes, the pods of the broken rollout look healthy.
      if (scene.name === 'object') await page.locator('.tree .status.failing:has-text("CrashLoop")').nth(2).waitFor();
      await page.mouse.move(0, 0);
      await page.waitForTimeout(600);
      await page.screenshot({ path: join(output, `${name}.png`) });
      if (inDocs[name]) await page.screenshot({ path: join(root, 'docs/images', inDocs[name]) });
      console.log(name);
    }
    if (opened.faults.length > 0) throw new Error(`the page failed: ${opened.faults.join('\n')}`);
  }
}

console.log(`Simulating ${values.hours} hours of a shop.`);
const demo = await startDemo(app.directory, historyMs);
try {
  await takePictures(
    await demo.dashboard(administrator('admin')),
    scenesOfDemo(demo.cluster.time.now() - historyMs * 0.9),
  );
  await takePictures(await demo.dashboard({ commonName: 'viewer', organizations: [] }), scenesOfViewer);
} finally {
  await demo.close();
}
const everyKind = await startEveryKind(app.directory);
try {
  const others = [await everyKind.target(administrator('admin'), 'staging')];
  await takePictures(await everyKind.dashboard(administrator('admin'), undefined, others), scenesOfEveryKind);
} finally {
  await everyKind.close();
}
const empty = await startEmpty(app.directory);
try {
  await takePictures(await empty.dashboard(administrator('admin')), scenesOfEmptyCluster);
  await takePictures(await empty.dashboardWithLogin(), [loginScene]);
  await installReleases(empty.cluster);
  await takePictures(await empty.dashboard(administrator('admin')), scenesOfReleases);
} finally {
  await empty.close();
}
console.log(`The pictures are in ${output}.`);
