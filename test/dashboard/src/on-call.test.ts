import { configmaps, deployments, services } from '@trireme/cluster/resources';
import { lackingPrefix } from '@trireme/history-client/wire';
import type { HttpHandler } from '@trireme/ports';
import { hasPrograms } from '@trireme/programs';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { launchBrowser, type Visit, visit } from './browser.ts';
import { buildApp } from './built-app.ts';
import { createAs, type Demo, startEmpty } from './demo.ts';
import { core, workload } from './demo-objects.ts';
import * as steps from './page-steps.ts';
import { administrator, clientOf, withoutExtensions } from './served-cluster.ts';

describe.skipIf(!hasPrograms('the dashboard in trouble', 'chromium'))('the dashboard in trouble', () => {
  let browser: Browser;
  let demo: Demo;
  let opened: Visit;
  let app: Awaited<ReturnType<typeof buildApp>>;

  beforeAll(async () => {
    [app, browser] = await Promise.all([buildApp(), launchBrowser()]);
    demo = await startEmpty(app.directory);
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') console.error(await opened.page.locator('body').textContent());
    await opened[Symbol.asyncDispose]();
    expect(opened.faults).toEqual([]);
  });
  afterAll(async () => {
    await browser?.close();
    await demo?.close();
    app?.[Symbol.dispose]();
  });

  async function open(route: string, wrap?: (handler: HttpHandler) => HttpHandler): Promise<Visit> {
    opened = await visit(browser, `${await demo.dashboard(administrator('admin'), wrap)}#/${route}`);
    return opened;
  }
  const namespace = 'default';
  const api = () => clientOf(demo.cluster, administrator('pipeline'));
  const create = (...objects: readonly object[]) => createAs(demo.cluster, 'pipeline', objects);
  const textOf = (selector: string) => steps.textOf(opened.page.locator(selector));
  const press = (name: string) => steps.press(opened.page, name);
  const confirm = (verb: string) => steps.confirm(opened.page, verb);
  const type = async (text: string): Promise<void> => {
    await opened.page.locator('.cm-content[contenteditable=true]').press('ControlOrMeta+a');
    await opened.page.keyboard.press('Backspace');
    await opened.page.keyboard.insertText(text);
  };
  const refusal = (status: number) => ({ status, headers: {}, body: new Uint8Array() });

  it('stops saying healthy when a kind may not be listed, or the history lacks a namespace', async () => {
    let isForbidden = false;
    const { show } = await open('', (handler) => async (request, peer) => {
      if (isForbidden && request.path.includes('/ingresses?')) return refusal(403);
      const response = await handler(request, peer);
      const warning = `299 - "${lackingPrefix} the namespace big"`;
      return /[?&]at=/.test(request.path) ? { ...response, headers: { ...response.headers, warning } } : response;
    });
    await textOf('.verdict h1').toBe('Everything is healthy');
    isForbidden = true;
    await textOf('.unknowns').toContain('ingresses (forbidden)');
    await textOf('.verdict h1').toContain('not everything could be checked');
    isForbidden = false;
    const at = new Date(demo.cluster.time.now() - 1000).toISOString();
    await show(`?at=${at}`);
    await textOf('.unknowns').toContain('the namespace big');
    await show(`pods?at=${at}`);
    await textOf('.banner').toContain('the namespace big');
  });

  it('keeps a quiet watch, and notices a single silent one', async () => {
    const counts = { lists: 0, watches: 0 };
    let silence: PromiseWithResolvers<void> | undefined;
    const { page } = await open('configmaps?namespace=default', (handler) => async (request, peer) => {
      if (!request.path.includes('/configmaps?includeObject')) return await handler(request, peer);
      counts[request.path.includes('watch=true') ? 'watches' : 'lists']++;
      await silence?.promise;
      return await handler(request, peer);
    });
    await expect.poll(() => counts.watches).toBeGreaterThan(2);
    await create(core('ConfigMap', namespace, 'early'));
    await textOf('tbody').toContain('early');
    expect(counts.lists).toBe(1);
    silence = Promise.withResolvers();
    await expect.poll(() => counts.watches).toBeGreaterThan(counts.watches);
    await page.getByText('Disconnected').waitFor({ timeout: 10_000 });
    await create(core('ConfigMap', namespace, 'late'));
    silence.resolve();
    await textOf('tbody').toContain('late');
    await textOf('.live').toBe('Live');
  });

  it('is not live while its server has no majority', async () => {
    await open(
      '',
      (handler) => async (request, peer) => (request.path === '/readyz' ? refusal(500) : await handler(request, peer)),
    );
    await textOf('.live').toBe('Stale');
  });

  it.each([
    ['trireme', (handler: HttpHandler) => handler],
    ['other', withoutExtensions],
  ])('follows the logs of %s across an outage, with each line once', async (name, wrap) => {
    await create(workload('Deployment', { name, namespace, image: 'counter:1', replicas: 1 }));
    await expect
      .poll(async () => (await api().resource(deployments).get({ namespace, name })).status?.readyReplicas)
      .toBe(1);
    let [isDown, refused] = [false, 0];
    const { page } = await open(
      `?open=deployments.apps/default/${name}&tab=logs`,
      (handler) => async (request, peer) => {
        const isLog = /\/logs?\?.*follow/.test(request.path);
        if (isLog && isDown && ++refused) return refusal(502);
        const { body, ...response } = await wrap(handler)(request, peer);
        async function* breaking(pieces: AsyncIterable<Uint8Array>) {
          for await (const piece of pieces) {
            if (isDown) throw new Error('the server has stopped');
            yield piece;
          }
        }
        return { ...response, body: isLog && !(body instanceof Uint8Array) ? breaking(body) : body };
      },
    );
    const lines = () => page.locator('.log-line > span:last-child').allTextContents();
    await textOf('.log').toContain('line 2');
    isDown = true;
    await textOf('.drawer .banner').toContain('Connecting again');
    await expect.poll(() => refused).toBeGreaterThan(0);
    const { length } = await lines();
    isDown = false;
    await textOf('.log').toContain(`line ${length + 10}`);
    const shown = await lines();
    expect(shown).toEqual(shown.map((_, at) => `line ${at}`));
    await textOf('.drawer .banner').toBe('');
  });

  it('asks before it drops an edit', async () => {
    const target = { namespace, name: 'draft' };
    await create(core('ConfigMap', namespace, 'draft'));
    const { page } = await open('configmaps');
    await opened.show('configmaps?open=configmaps/default/draft&tab=edit');
    const answer = (verb: 'accept' | 'dismiss', leave: () => Promise<unknown>) =>
      Promise.all([page.waitForEvent('dialog').then((question) => question[verb]()), leave()]);
    const follow = (name: string) => () => page.getByRole('link', { name }).first().click();
    await type('my work');
    for (const leave of [
      () => page.evaluate('history.back()'),
      follow('History'),
      follow('Pods'),
      () => press('Close'),
      () => press('Cancel'),
      () => press('Step back one change'),
      () => page.evaluate('void setTimeout(() => location.reload())'),
    ]) {
      await answer('dismiss', leave);
      await expect.poll(() => page.url()).toMatch(/tab=edit$/);
      await textOf('.cm-content').toBe('my work');
    }
    await api()
      .resource(configmaps)
      .patch(target, { type: 'merge', body: { data: { a: 'b' } } });
    await api().resource(configmaps).delete(target);
    await textOf('.drawer-head').not.toContain(' old');
    await textOf('.cm-content').toBe('my work');
    await answer('accept', () => press('Close'));
    await press('Create');
    await type('new work');
    for (const leave of [
      () => page.keyboard.press('Escape'),
      () => page.keyboard.press('Escape'),
      () => press('Cancel'),
    ]) {
      await answer('dismiss', leave);
      await textOf('dialog[open] .cm-content').toBe('new work');
    }
    await answer('accept', () => press('Cancel'));
    await textOf('dialog').toBe('');
  });

  it('lets the owner apply again after each kind of write', async () => {
    const manifest = (replicas: number, memory: string) =>
      workload('Deployment', { name: 'web', namespace, image: 'redis:7.4', replicas, memory });
    const apply = (replicas: number, memory: string) =>
      api()
        .resource(deployments)
        .patch(
          { namespace, name: 'web' },
          { type: 'apply', body: manifest(replicas, memory) as never },
          { fieldManager: 'helm' },
        );
    await apply(1, '200Mi');
    const web = 'deployments.apps?open=deployments.apps/default/web';
    const { show } = await open(web);
    await press('Scale');
    await press('One more');
    await confirm('Scale');
    await apply(3, '200Mi');
    await press('Undo');
    await textOf('.toast').toBe('Undone');
    await apply(0, '201Mi');
    const at = new Date(demo.cluster.time.now() + 1).toISOString();
    await press('Roll back');
    await textOf('dialog').toContain('The next apply by helm');
    await confirm('Roll back');
    await apply(0, '202Mi');
    await show(`${web}&tab=yaml`);
    await textOf('.cm-content').toContain('revision: "4"');
    await press('Edit');
    await type(JSON.stringify(manifest(0, '203Mi')));
    await press('Review');
    await confirm('Apply');
    await apply(0, '204Mi');
    await show(`${web}&at=${at}`);
    await press('Restore');
    await confirm('Restore');
    await apply(1, '205Mi');
  });

  it('shows the write that broke an object, not its last one, and reverts it', async () => {
    const apply = (app: string, labels = {}) => {
      const service = core('Service', namespace, 'cache', { spec: { selector: { app }, ports: [{ port: 8080 }] } });
      return api()
        .resource(services)
        .patch(
          service.metadata,
          { type: 'apply', body: { ...service, metadata: { ...service.metadata, labels } } as never },
          { fieldManager: 'helm' },
        );
    };
    await create(workload('Deployment', { name: 'cache', namespace, image: 'redis:7.4', replicas: 1 }));
    await apply('cache');
    await open('services?open=services/default/cache');
    await textOf('.drawer .tree').toContain('Running');
    await apply('cahce');
    await apply('cahce', { team: 'shop' });
    await textOf('.blamed[role=status]').toContain('copy');
    await textOf('.blamed').toMatch(/^The cause pipeline updated Service cache.*cache → cahce/);
    await textOf('.live').toBe('Live');
    await press('Revert');
    await textOf('dialog .added').toBe('+  app: cache');
    await confirm('Revert');
    await textOf('.why').toBe('');
    await apply('web');
  });

  it('reverts the deletion of another object', async () => {
    const envFrom = [{ configMapRef: { name: 'needed' } }];
    await create(
      core('ConfigMap', namespace, 'needed'),
      workload('Deployment', { name: 'needy', namespace, image: 'redis:7.4', envFrom }),
    );
    await open('?open=deployments.apps/default/needy');
    await textOf('.drawer-head .status').toBe('Ready');
    await api().resource(configmaps).delete({ namespace, name: 'needed' });
    await press('Restart');
    await confirm('Restart');
    await textOf('.blamed').toContain('deleted ConfigMap needed');
    await press('Revert');
    await confirm('Restore');
    await api().resource(configmaps).get({ namespace, name: 'needed' });
  });

  it('opens the pods of a namespace by a command, and aligns the timeline with the time bar', async () => {
    await create(core('Namespace', undefined, 'shop'));
    await create(workload('Deployment', { name: 'mailer', namespace: 'shop', image: 'mailer:1' }));
    const { page, show } = await open('');
    await textOf('.problem .log-quote').toBe('fatal: SMTP_HOST is empty');
    await page.keyboard.press(':');
    await page.getByRole('combobox', { name: 'Search or command' }).fill('pods shop');
    await textOf('[aria-selected=true]').toContain('Pods in shop');
    await page.keyboard.press('Enter');
    await textOf('tbody th').toMatch(/^mailer-\S+$/);
    await show('timeline');
    const span = (selector: string) =>
      page
        .locator(selector)
        .boundingBox()
        .then((box) => [box?.x, box?.width].map((px = 0) => Math.round(px)).join());
    await expect.poll(async () => (await span('.axis .lane-track')) === (await span('.time-bar .track'))).toBe(true);
  });

  it('shows the pods of a silent node as unknown', async () => {
    await create(workload('Deployment', { name: 'lonely', namespace, image: 'redis:7.4', replicas: 1 }));
    await open('pods');
    await textOf('tr:has-text("lonely") .status').toBe('Running');
    await demo.cluster.nodes[0]?.stop();
    await opened.page.locator('tr:has-text("lonely") .square-mark.unknown').waitFor();
    await textOf('tr:has-text("lonely") .status').toBe('Unknown');
    await opened.page.getByRole('link', { name: /^lonely/ }).click();
    await opened.page.getByRole('heading', { name: 'Containers' }).waitFor();
    await textOf('.drawer .status').not.toContain('Running');
  });
});
