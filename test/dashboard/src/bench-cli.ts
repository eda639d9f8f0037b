import { parseArgs } from 'node:util';
import { pods } from '@trireme/cluster/resources';
import { launchBrowser, visit } from './browser.ts';
import { buildApp } from './built-app.ts';
import { startEmpty } from './demo.ts';
import { templateOf } from './demo-objects.ts';
import { administrator, clientOf } from './served-cluster.ts';

// Measures a long list of pods in Chromium: loading, scrolling, and steps in time. The cluster runs in this process.
// The exit code is 1 if a budget is missed.
const { values } = parseArgs({ options: { pods: { type: 'string', default: '10000' } } });
const count = Number(values.pods);
if (!Number.isInteger(count) || count < 100)
  throw new Error(`--pods ${values.pods}: give a whole number of at least 100`);
const [frames, steps] = [120, 12];
const [frameBudgetMs, stepBudgetMs] = [16, 100];

/** Scrolls by `rows` in each frame. Returns the time between frames. */
const scroll = (rows: number): string => `(async () => {
  const list = document.querySelector('.table-scroll');
  const times = [];
  for (let frame = 0, last = performance.now(); frame < ${frames}; frame++) {
    list.scrollTop += ${rows * 28};
    await new Promise(requestAnimationFrame);
    times.push(performance.now() - last);
    last = performance.now();
  }
  return times;
})()`;

/** A step back removes the newest pod. Returns the time from the key to the frame with the new count. */
const stepBack = `(async () => {
  const total = () => document.querySelector('.toolbar .count').textContent;
  const [before, start] = [total(), performance.now()];
  document.body.dispatchEvent(new KeyboardEvent('keydown', { key: '[', bubbles: true }));
  await new Promise((resolve, reject) => {
    const observer = new MutationObserver(() => total() !== before && resolve(observer.disconnect()));
    observer.observe(document.querySelector('.toolbar'), { subtree: true, characterData: true, childList: true });
    setTimeout(() => reject(new Error('the list did not follow a step in time')), 60000);
  });
  await new Promise(requestAnimationFrame);
  return [performance.now() - start];
})()`;

function percentile(times: readonly number[], share: number): number {
  return times.toSorted((a, b) => a - b)[Math.floor(share * (times.length - 1))] ?? Number.NaN;
}

function report(name: string, ms: number, budgetMs: number, more: string): void {
  const isMet = ms <= budgetMs;
  if (!isMet) process.exitCode = 1;
  const figures = `${ms.toFixed(1).padStart(6)} ms, budget ${String(budgetMs).padStart(3)} ms`;
  console.log(`${name.padEnd(40)}${figures}: ${isMet ? 'met   ' : 'MISSED'} (${more})`);
}

using app = await buildApp();
const demo = await startEmpty(app.directory);
try {
  const client = clientOf(demo.cluster, administrator('bench')).resource(pods);
  const { metadata, spec } = templateOf({ name: 'web', image: 'web:1' });
  // No scheduler has this name, so the pods stay pending and cost no kubelet.
  const create = (at: number) =>
    client.create({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { ...metadata, namespace: 'default', name: `web-${at}` },
      spec: { ...spec, schedulerName: 'none' },
    });
  for (let made = 0; made < count - steps; made += 50)
    await Promise.all(Array.from({ length: Math.min(50, count - steps - made) }, (_, at) => create(made + at)));
  for (let at = count - steps; at < count; at++)
    await create(at).then(() => new Promise((resolve) => setTimeout(resolve, 30)));
  const url = await demo.dashboard(administrator('admin'));
  await using browser = await launchBrowser();
  const startMs = performance.now();
  await using opened = await visit(browser, `${url}#/pods`);
  const { page } = opened;
  const seconds = (): string => `${((performance.now() - startMs) / 1000).toFixed(1)} s`;
  await page.locator('tbody th').first().waitFor();
  console.log(`${count} pods\nfirst rows  ${seconds()}`);
  await page.locator(`.toolbar .count:text-is("${count}")`).waitFor();
  console.log(`all rows    ${seconds()}`);
  await page.locator('a[href="#/"] .badge').waitFor();
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Performance.enable', { timeDomain: 'threadTicks' });
  const pageCpuMs = async (): Promise<number> =>
    ((await devtools.send('Performance.getMetrics')).metrics.find(({ name }) => name === 'TaskDuration')?.value ??
      Number.NaN) * 1000;
  // Unlike the times, the CPU time of the page's thread hardly depends on other load.
  const measure = async (script: string) => {
    const beforeMs = await pageCpuMs();
    const times = await page.evaluate<number[]>(script);
    return {
      cpuMs: ((await pageCpuMs()) - beforeMs) / times.length,
      medianMs: percentile(times, 0.5),
      longestMs: percentile(times, 1),
    };
  };
  // Up to 5 rows a frame, a list draws whole rows; above that, only names until it slows down.
  for (const rows of [5, 25]) {
    const { cpuMs, medianMs, longestMs } = await measure(scroll(rows));
    const more = `between frames: median ${medianMs.toFixed(0)} ms, longest ${longestMs.toFixed(0)} ms`;
    report(`page CPU for a frame that moves ${rows} rows`, cpuMs, frameBudgetMs, more);
  }
  const [cpuTimes, times]: [number[], number[]] = [[], []];
  for (let step = 0; step < steps; step++) {
    const { cpuMs, medianMs } = await measure(stepBack);
    cpuTimes.push(cpuMs);
    times.push(medianMs);
    await page.waitForTimeout(400);
  }
  for (const [name, all] of Object.entries({
    'page CPU for a step in time': cpuTimes,
    'a step in time, from key to frame': times,
  }))
    report(name, percentile(all, 0.5), stepBudgetMs, `median; longest ${percentile(all, 1).toFixed(0)} ms`);
  if (opened.faults.length > 0) throw new Error(`the page failed: ${opened.faults.join('\n')}`);
} finally {
  await demo.close();
}
