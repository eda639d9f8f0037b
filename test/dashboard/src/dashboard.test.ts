import { configmaps, deployments, nodes, pods } from '@trireme/cluster/resources';
import { type ChangeList, changesPath } from '@trireme/history-client/wire';
import { hasPrograms } from '@trireme/programs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { launchBrowser, type Visit, visit } from './browser.ts';
import { buildApp } from './built-app.ts';
import { createAs, type Demo, startDemo } from './demo.ts';
import { escapes, markup, registry } from './demo-images.ts';
import { core, password, workload } from './demo-objects.ts';
import { confirm, findingsOfAxe, press, textOf } from './page-steps.ts';
import { enter, scenesOfDemo, scenesOfViewer } from './scenes.ts';
import { administrator, clientOf, tokenOf, withoutExtensions } from './served-cluster.ts';

/** The parts that are the same in all views, and the rows of a table after its first five. axe's cost grows with each element. */
const repeated = ['.navigation .entries', '.top-bar > *', '.ticks', '.table tbody tr:nth-child(n + 6)'];

// One cluster and one window serve all tests. Those that repair the demo come after those that look at its trouble.
describe.skipIf(!hasPrograms('the dashboard in a browser', 'chromium'))('the dashboard', () => {
  let browser: Browser;
  let demo: Demo;
  let opened: Visit;
  let asAdmin: string;
  let app: Awaited<ReturnType<typeof buildApp>>;
  let startMs: number;

  beforeAll(async () => {
    [app, browser] = await Promise.all([buildApp(), launchBrowser()]);
    demo = await startDemo(app.directory, 120_000);
    startMs = demo.cluster.time.now() - 255_000;
    asAdmin = await demo.dashboard(administrator('admin'));
    opened = await visit(browser, asAdmin);
  });
  afterAll(async () => {
    await browser?.close();
    await demo?.close();
    app?.[Symbol.dispose]();
  });

  let knownFaults = 0;

  /** Each test also fails for an error of the page, a violation of its policy, or a request to another host. */
  async function open(url: string, route = ''): Promise<Visit> {
    const { page, faults } = opened;
    onTestFinished(async ({ task }) => {
      if (task.result?.state === 'fail') console.error(await page.locator('body').textContent());
      const found = faults.slice(knownFaults);
      knownFaults = faults.length;
      expect(found).toEqual([]);
    });
    await page.mouse.move(0, 0);
    if (new URL(page.url()).host === new URL(url).host) {
      // An unknown page ends the view of the last test, with its selection and its dialog.
      await enter(opened, { name: 'unknown', route: 'none', ready: ['text=Show all kinds'] });
      await opened.show(route);
    } else await opened.load(`${url}#/${route}`);
    return opened;
  }

  const api = () => clientOf(demo.cluster, administrator('test'));
  const namesIn = (page: Page) => expect.poll(() => page.locator('tbody th').allTextContents());

  it('has no finding of axe in any view, in either theme', async () => {
    const findings: string[] = [];
    await open(asAdmin);
    // The test of a drain checks its dialog, so only one copy of the cluster is simulated.
    for (const scene of scenesOfDemo(startMs).filter(({ name }) => name !== 'drain')) {
      await enter(opened, scene);
      const found = await findingsOfAxe(opened.page, scene.name === 'home' ? [] : repeated);
      findings.push(...found.map((each) => `${scene.name}, ${each}`));
    }
    expect(findings, findings.join('\n')).toEqual([]);
  });

  it('shows 24 rows at 1440 × 900, problems first, and works by keyboard', async () => {
    const { page } = await open(asAdmin);
    await page.locator('.problem').first().waitFor();
    await page.keyboard.press(':');
    await page.getByRole('combobox', { name: 'Search or command' }).fill('po');
    await page.keyboard.press('Enter');
    const [list, row] = [
      await page.locator('.table-scroll').boundingBox(),
      await page.locator('tbody tr').nth(23).boundingBox(),
    ];
    expect((row?.y ?? Number.NaN) + (row?.height ?? 0)).toBeLessThanOrEqual((list?.y ?? 0) + (list?.height ?? 0));
    await textOf(page.locator('tbody tr').first()).toContain('refunds');
    await page.keyboard.press('/');
    await page.keyboard.type('app=postgres');
    await page.keyboard.press('Enter');
    await namesIn(page).toEqual(['postgres-0', 'postgres-1']);
    await page.keyboard.press('j');
    await textOf(page.locator(':focus')).toBe('postgres-0');
    await page.keyboard.press('Enter');
    await textOf(page.locator('.drawer h2')).toBe('postgres-0');
    await page.keyboard.press('j');
    await textOf(page.locator('.drawer h2')).toBe('postgres-1');
    await page.keyboard.press('y');
    await textOf(page.getByRole('textbox', { name: 'YAML' })).toContain('name: postgres-1');
    await page.keyboard.press('Escape');
    await textOf(page.locator(':focus')).toBe('postgres-1');
    await page.keyboard.press('[');
    await page.getByText('read-only').waitFor();
    await page.keyboard.press('.');
    await page.getByText('Live', { exact: true }).waitFor();
  });

  it('masks a Secret until the user asks', async () => {
    const { page } = await open(asAdmin, 'secrets?open=secrets/shop/database');
    const isShown = async () => new RegExp(`${password}|${btoa(password)}`).test(await page.content());
    for (const [tab, ready] of [
      ['YAML', '.cm-line'],
      ['History', '.feed li'],
      ['Overview', '.boxed pre'],
    ] as const) {
      await page.getByRole('link', { name: tab, exact: true }).click();
      await page.locator(ready).first().waitFor();
      expect(await isShown()).toBe(false);
    }
    await press(page, 'Reveal');
    await expect.poll(isShown).toBe(true);
  });

  it('offers a user with the role view nothing that would fail, and no Secret', async () => {
    const { page, show } = await open(await demo.dashboard({ commonName: 'viewer', organizations: [] }));
    const writing = /^(Create|Scale|Restart|Roll back|Shell|Edit|Delete|Restore|Revert|More actions|Reveal)/;
    for (const scene of scenesOfViewer) {
      await enter(opened, scene);
      await page.waitForLoadState('networkidle');
      expect(await page.getByRole('button', { name: writing }).allTextContents()).toEqual([]);
    }
    await textOf(page.locator('.empty')).toContain('cannot list resource "secrets"');
    await textOf(page.getByRole('navigation', { name: 'Pages' })).toContain('ConfigMaps');
    expect(await page.getByRole('link', { name: /Secrets|Nodes|Control plane/ }).count()).toBe(0);
    await show('?open=deployments.apps/shop/coupons');
    await page.getByRole('link', { name: 'See it as it was' }).click();
    await page.locator('.drawer .tree').waitFor();
    expect(await page.getByRole('button', { name: writing }).count()).toBe(0);
    await show('timeline');
    await page.locator('.lane a[title=ConfigMap]').first().waitFor();
    expect(await page.locator('.lane a[title=Secret]').count()).toBe(0);
  });

  it('starts in the own namespace for a user who may see no other', async () => {
    const { page } = await open(await demo.dashboard({ commonName: 'editor', organizations: [] }));
    await press(page, 'Deploy an example');
    await confirm(page, 'Create');
    await textOf(page.locator('.drawer-head')).toMatch(/Deployment in default.*Ready/);
  });

  it('signs in with a token, and says why it refuses another', async () => {
    const { page } = await open(await demo.dashboardWithLogin());
    await page.getByLabel('Token').fill('expired');
    await press(page, 'Sign in');
    await textOf(page.getByRole('alert')).toContain('does not accept this token');
    expect(await findingsOfAxe(page)).toEqual([]);
    await page.getByLabel('Token').fill(await tokenOf(demo.cluster, 'default', 'default'));
    await press(page, 'Sign in');
    await press(page, 'User and settings');
    await textOf(page.locator('.top-bar')).toContain('system:serviceaccount:default:default');
  });

  it('keeps its rows while it is disconnected, and then catches up', async () => {
    let isDown = false;
    const watches = new AbortController();
    const url = await demo.dashboard(administrator('admin'), (handler) => async (request, peer) => {
      if (isDown) return { status: 503, headers: {}, body: new Uint8Array() };
      return await handler(watches.signal.aborted ? request : { ...request, signal: watches.signal }, peer);
    });
    const { page } = await open(url, 'configmaps?namespace=payments');
    await namesIn(page).toEqual(['kube-root-ca.crt']);
    isDown = true;
    watches.abort();
    await page.getByText('Disconnected').waitFor();
    await createAs(demo.cluster, 'admin', [core('ConfigMap', 'payments', 'late')]);
    await namesIn(page).toEqual(['kube-root-ca.crt']);
    isDown = false;
    await namesIn(page).toEqual(['kube-root-ca.crt', 'late']);
  });

  it('works on another Kubernetes, without the past', async () => {
    const { page, show } = await open(await demo.dashboard(administrator('admin'), withoutExtensions));
    await textOf(page.locator('.problems')).toContain('Secret bank-api does not exist');
    expect(
      await page
        .getByRole('slider')
        .or(page.getByText(/Timeline|Recent changes/))
        .count(),
    ).toBe(0);
    await show('pods?open=deployments.apps/payments/ledger&tab=logs');
    await expect.poll(async () => new Set(await page.locator('.log-source').allTextContents()).size).toBe(3);
    await show('pods?at=2020-01-01T00:00:00Z');
    await page.getByText('No history for this moment').waitFor();
  });

  it('traces a broken rollout to its cause, shows it as it was, and rolls it back', async () => {
    const { page } = await open(asAdmin);
    await page.getByRole('link', { name: /^checkout OOMKilled/ }).click();
    await textOf(page.locator('.why .first-cause')).toContain('ran out of memory');
    await textOf(page.locator('.blamed')).toMatch(/deploy-bot updated.*limits\.memory: 512Mi → 128Mi/s);
    await page.getByRole('link', { name: 'See it before' }).click();
    await textOf(page.locator('.drawer .boxed')).toContain('checkout:2.4.1');
    await textOf(page.locator('.drawer-head .status')).toBe('Ready');
    await textOf(page.locator('.drawer .actions')).toBe('Restore');
    await textOf(page.locator('.problems')).toContain('refunds');
    await textOf(page.locator('.problems')).not.toContain('checkout');
    await press(page, 'Go live');
    await press(page, 'Roll back');
    await textOf(page.locator('dialog .added')).toContain('memory: 512Mi');
    await textOf(page.locator('dialog code')).toBe('kubectl rollout undo deployment/checkout --to-revision=1 -n shop');
    const imageNow = async () =>
      (await api().resource(deployments).get({ namespace: 'shop', name: 'checkout' })).spec.template.spec?.containers[0]
        ?.image;
    expect(await imageNow()).toBe(`${registry}/checkout:2.5.0`);
    await confirm(page, 'Roll back');
    expect(await imageNow()).toBe(`${registry}/checkout:2.4.1`);
    await textOf(page.locator('.drawer-head .status')).toBe('Ready');
    await textOf(page.locator('.feed li').first()).toContain('Rolled out by admin');
  });

  it('restores a deleted Deployment, and deletes it again', async () => {
    const { page, show } = await open(asAdmin);
    await page.getByRole('link', { name: /^coupons.*Deleted by shop-admin/ }).click();
    await press(page, 'Restore');
    await confirm(page, 'Restore');
    await textOf(page.locator('.drawer .tree')).toMatch(/coupons-.*Running/);
    await show('deployments.apps?filter=coupons');
    await page.getByLabel('Select coupons').check();
    await press(page, 'Delete 1');
    await textOf(page.getByRole('dialog')).toContain('The dry run passed');
    expect(
      (await api().resource(deployments).get({ namespace: 'shop', name: 'coupons' })).metadata.deletionTimestamp,
    ).toBeUndefined();
    await confirm(page, 'Delete');
    await page.getByText('No Deployments match').waitFor();
  });

  it('scales with undo, edits YAML after a dry run, and restores a version', async () => {
    const { page, show } = await open(asAdmin, 'deployments.apps?open=deployments.apps/shop/catalog');
    const replicas = async () =>
      (await api().resource(deployments).get({ namespace: 'shop', name: 'catalog' })).spec.replicas;
    await press(page, 'Scale');
    await page.getByLabel('Replicas').fill('3');
    await confirm(page, 'Scale');
    expect(await replicas()).toBe(3);
    await press(page, 'Undo');
    await expect.poll(replicas).toBe(2);

    const settings = async () =>
      (await api().resource(configmaps).get({ namespace: 'shop', name: 'checkout-settings' })).data;
    const type = async (rest: string): Promise<void> => {
      // `fill` would let Chromium replace the text, which adds inline styles that the policy refuses.
      await page.locator('.cm-content[contenteditable=true]').press('ControlOrMeta+a');
      await page.keyboard.press('Backspace');
      await page.keyboard.insertText(
        `{ apiVersion: v1, kind: ConfigMap, metadata: { name: checkout-settings, namespace: shop }, ${rest} }`,
      );
      await press(page, 'Review');
    };
    await show('configmaps?open=configmaps/shop/checkout-settings&tab=edit');
    await type('dta: {}');
    await textOf(page.getByRole('alert')).toContain('unknown field "dta"');
    await press(page.getByRole('dialog'), 'Cancel');
    await type('data: { CURRENCY: CHF }');
    await confirm(page, 'Apply');
    expect(await settings()).toEqual({ CURRENCY: 'CHF' });
    await page.getByRole('link', { name: 'History' }).click();
    await page.getByRole('link', { name: 'See it before' }).click();
    await press(page, 'Restore');
    await confirm(page, 'Restore');
    expect(await settings()).toEqual({ CURRENCY: 'EUR', FREE_SHIPPING_FROM: '35' });
  });

  it('compares two moments after a drag with Shift', async () => {
    const { page } = await open(asAdmin);
    const { x = 0, y = 0, width = 0 } = (await page.getByRole('slider').boundingBox()) ?? {};
    await page.keyboard.down('Shift');
    await page.mouse.move(x + 1, y + 10);
    await page.mouse.down();
    await page.mouse.move(x + width, y + 10);
    await page.mouse.up();
    await page.keyboard.up('Shift');
    await textOf(page.locator('.comparison')).toContain('refundsDeployment in paymentscreated by payments-admin');
  });

  it('shows markup and terminal escapes as text, also in a new custom resource', async () => {
    const { page, show } = await open(asAdmin);
    const name = '<img src=x onerror=alert(1)>\u001b[31m';
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const versions = [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema,
        additionalPrinterColumns: [{ name: '<b>Text', type: 'string', jsonPath: '.text' }],
      },
    ];
    const metadata = { name: 'notes', namespace: 'default', annotations: { note: markup + escapes } };
    await createAs(demo.cluster, markup, [
      {
        ...core('CustomResourceDefinition', undefined, 'notes.example.com'),
        apiVersion: 'apiextensions.k8s.io/v1',
        spec: { group: 'example.com', scope: 'Namespaced', names: { plural: 'notes', kind: 'Note' }, versions },
      },
      { ...core('ClusterRole', undefined, name), apiVersion: 'rbac.authorization.k8s.io/v1' },
      { ...workload('Deployment', { ...metadata, image: 'notes:1' }), metadata },
    ]);
    const asText = async (route: string, place: string, text: string): Promise<void> => {
      await show(route);
      await textOf(page.locator(place)).toContain(text);
      expect(await page.locator('body img[src], body script').count()).toBe(0);
      expect(await page.locator('main').textContent()).not.toMatch(/[^\P{Cc}\n\t]|\u202e/u);
    };
    const notes = 'pods?open=deployments.apps/default/notes';
    await asText('clusterroles.rbac.authorization.k8s.io?filter=img', 'tbody th', '<img src=x onerror=alert(1)>␛[31m');
    await asText(notes, '.facts', `${markup}␛]0;title␇`);
    await asText(`${notes}&tab=logs`, '.log', markup);
    await textOf(page.locator('.log .ansi-red')).toBe('red');
    await asText(`${notes}&tab=yaml`, '.cm-content', '<script>alert(1)</script>');
    await asText('', '.feed', `Created by ${markup}`);
    await page.getByRole('link', { name: 'Notes', exact: true }).waitFor();
    // The API refuses markup in labels, except in those of a template that it does not check.
    const spec = { template: { metadata: { labels: { [markup]: escapes } } } };
    await createAs(demo.cluster, 'admin', [
      { ...core('Note', 'default', 'first'), apiVersion: 'example.com/v1', text: markup, spec },
    ]);
    await asText('notes.example.com', '.table', markup);
    await asText('notes.example.com?open=notes.example.com/default/first&tab=yaml', '.cm-content', 'onerror');
  });

  it('shows what the loss of each node would do', async () => {
    const { page } = await open(asAdmin);
    await press(page, 'What if a node is lost?');
    await page.locator('dialog .boxed').waitFor({ timeout: 240_000 });
    await textOf(page.locator('dialog .boxed')).toMatch(/node-1.*node-2.*node-3/s);
    expect(await findingsOfAxe(page)).toEqual([]);
  });

  it('drains a node after showing where its pods would go', async () => {
    const { page } = await open(asAdmin, 'nodes?open=nodes//node-3');
    await press(page, 'Drain');
    // The trial starts a whole cluster, which can outlast a poll.
    await page.locator('dialog .boxed').waitFor();
    await textOf(page.locator('dialog .boxed')).toMatch(/node-[12]/);
    expect(await findingsOfAxe(page)).toEqual([]);
    await confirm(page, 'Drain');
    expect((await api().resource(nodes).get({ name: 'node-3' })).spec?.unschedulable).toBe(true);
    const left = async () =>
      (await api().resource(pods).list({ fieldSelector: 'spec.nodeName=node-3' })).items.map(
        ({ metadata }) => metadata.labels?.app,
      );
    await expect.poll(left).toEqual(['node-exporter']);
    await press(page, 'Uncordon');
    await confirm(page, 'Uncordon');
    await textOf(page.locator('.drawer-head .status')).toBe('Ready');
  });

  it('gets recent changes from a feed that can leave out those of components', async () => {
    const { page } = await open(asAdmin);
    const authors = async (hideComponents: boolean) => {
      const answer = await page.evaluate<ChangeList>(
        `fetch('./k8s${changesPath({ namespace: 'monitoring', hideComponents })}').then((all) => all.json())`,
      );
      return [...new Set(answer.items.map(({ author }) => author?.user))];
    };
    // The drain above may have evicted a pod here.
    expect((await authors(true)).filter((user) => user !== 'admin')).toEqual(['deploy-bot']);
    expect(await authors(false)).toContain('system:kube-scheduler');
  });
});
