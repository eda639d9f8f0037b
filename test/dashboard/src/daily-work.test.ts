import { configmaps, cronjobs, deployments, jobs, pods } from '@trireme/cluster/resources';
import { hasPrograms } from '@trireme/programs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { launchBrowser, type Visit, visit } from './browser.ts';
import { buildApp } from './built-app.ts';
import { type Demo, startEmpty } from './demo.ts';
import { core } from './demo-objects.ts';
import { startEveryKind } from './every-kind.ts';
import { confirm, findingsOfAxe, press, textOf } from './page-steps.ts';
import { enter, sample, scenesOfEveryKind } from './scenes.ts';
import { administrator, clientOf, tokenOf } from './served-cluster.ts';

describe.skipIf(!hasPrograms('the dashboard in a browser', 'chromium'))('daily work in the dashboard', () => {
  const admin = administrator('admin');
  const named = { namespace: 'sample', name: 'sample' };
  let app: Awaited<ReturnType<typeof buildApp>>;
  let browser: Browser;
  let demo: Demo;
  let opened: Visit;
  let page: Page;
  let asAdmin: string;

  beforeAll(async () => {
    [app, browser] = await Promise.all([buildApp(), launchBrowser()]);
    demo = await startEveryKind(app.directory);
    asAdmin = await demo.dashboard(admin, undefined, [await demo.target(admin, 'staging')]);
    opened = await visit(browser, asAdmin);
    ({ page } = opened);
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') console.error(await page.locator('body').textContent());
    expect(opened.faults).toEqual([]);
  });
  afterAll(async () => {
    await browser?.close();
    await demo?.close();
    app?.[Symbol.dispose]();
  });

  const api = () => clientOf(demo.cluster, admin);
  const open = (route: string, url = asAdmin) => opened.load(`${url}#/${route}`);
  const section = (title: string) => textOf(page.locator(`.sections > section:has(h3:text-is("${title}"))`));
  const follow = async (name: string | RegExp): Promise<Page> => {
    const [tab] = await Promise.all([page.context().waitForEvent('page'), page.getByRole('link', { name }).click()]);
    onTestFinished(() => tab.close());
    await tab.getByText('Hello').waitFor();
    return tab;
  };

  it('shows certificates, policies and the conditions of a custom resource', async () => {
    await open(sample('ingresses.networking.k8s.io'));
    await section('Certificates').toMatch(/Valid for 89d.*CN=Example CA.*Does not cover admin\.example/);
    await opened.show(sample('networkpolicies.networking.k8s.io'));
    await section('Incoming traffic').toMatch(/app=web in this namespace.*role in \(backup\) in all namespaces/);
    await section('Outgoing traffic').toContain('All is denied');
    await opened.show(sample('persistentvolumeclaims'));
    await section('Used by').toMatch(/Statesamplenode-1Running$/);
    await opened.show(sample('samples.example.com'));
    await section('Conditions').toContain('ReadyFalseReplicaLagssample-2 is 40 s behind');
  });

  it('shows what an account may do, and "unknown" for what the user may not list', async () => {
    await open(sample('serviceaccounts'));
    await section('Permissions').toMatch(/In sample.*deployments\.apps\/scalepatch/);
    await page.getByText('1 role through group system:serviceaccounts:sample').click();
    await section('Permissions').toMatch(/In the whole cluster.*\/metricsget/);
    await open('permissions?namespace=sample', await demo.dashboard({ commonName: 'ada', organizations: [] }));
    await textOf(page.locator('.records')).toContain('configmapsflagsgetupdate');
    await page.getByLabel('Account').fill('bob');
    await page.getByText('Unknown: you may not list RoleBindings').waitFor();
    await opened.show(sample('services'));
    await section('Endpoints').toContain('Unknown: you may not list EndpointSlices');
  });

  it('forwards a port to another origin, follows new pods, and stops', async () => {
    await open(sample('services'));
    await press(page, 'Forward a port');
    await page.getByLabel('Local port').fill(new URL(asAdmin).port);
    await press(page, 'Forward');
    await textOf(page.getByRole('alert')).toContain('Choose another local port');
    await page.getByLabel('Local port').fill('');
    await press(page, 'Forward');
    const tab = await follow(/^127/);
    expect(await tab.evaluate('[document.referrer, opener]')).toEqual(['', null]);
    expect(await tab.context().cookies(tab.url())).toEqual([]);
    expect(new URL(tab.url()).origin).not.toBe(new URL(asAdmin).origin);

    const answer = () =>
      fetch(tab.url(), { headers: { connection: 'close' } }).then(
        (all) => all.text(),
        () => 'closed',
      );
    const [, name = ''] = /from ([\w-]+)/.exec(await answer()) ?? [];
    await api()
      .resource(pods)
      .delete({ ...named, name });
    await expect.poll(answer).toMatch(new RegExp(`Hello from (?!${name})`));
    await page.reload();
    await press(page, '1 forwarded');
    await press(page, 'Stop');
    await expect.poll(answer).toBe('closed');
  });

  it('says why a forwarded connection failed', async () => {
    await open(sample('services'));
    await press(page, 'Forward a port');
    await press(page, 'metrics 9090');
    await press(page, 'Forward');
    await expect(fetch(`${await page.getByRole('link', { name: /^127/ }).getAttribute('href')}`)).rejects.toThrow();
    await textOf(page.getByRole('dialog')).toMatch(/9090.*connection refused/);
    await press(page, 'Stop');
  });

  it('opens no port in the cluster, and shows the answer of a pod there only as text', async () => {
    await open(sample('services'), await demo.dashboardWithLogin());
    await page.getByLabel('Token').fill(await tokenOf(demo.cluster, 'sample', 'sample'));
    await press(page, 'Sign in');
    await press(page, 'Forward a port');
    await textOf(page.locator('dialog code')).toBe('kubectl port-forward service/sample :80 -n sample');
    expect(await page.evaluate('fetch("./forwards", { method: "POST" }).then(({ status }) => status)')).toBe(404);
    const tab = await follow('Open as text');
    expect(await tab.evaluate('[origin, document.contentType]')).toEqual(['null', 'text/plain']);
    await page.context().clearCookies();
  });

  it('offers a debug container if the image has no shell', async () => {
    await open(sample('pods'));
    await press(page, 'Shell');
    await press(page.locator('.dock .banner'), 'Debug');
    await confirm(page, 'Start');
    expect((await api().resource(pods).get(named)).spec.ephemeralContainers).toMatchObject([
      { targetContainerName: 'server', securityContext: { runAsUser: 65532, capabilities: { drop: ['ALL'] } } },
    ]);
    await section('Debug containers').toContain('Running');
    await page.locator('.xterm:visible').waitFor();
  });

  it('runs a CronJob, suspends it and resumes it', async () => {
    const isSuspended = async () => (await api().resource(cronjobs).get(named)).spec.suspend;
    await open(sample('cronjobs.batch'));
    for (const verb of ['Suspend', 'Resume']) {
      await press(page, verb);
      await confirm(page, verb);
      expect(await isSuspended()).toBe(verb === 'Suspend');
    }
    await press(page, 'Run now');
    await confirm(page, 'Run');
    await textOf(page.locator('.drawer-head')).toMatch(/sample-manual-.*Complete/);
    expect((await api().resource(jobs).list({ labelSelector: 'app=report' })).items).toMatchObject([
      { metadata: { ownerReferences: [{ kind: 'CronJob', name: 'sample' }] } },
    ]);
  });

  it('creates from files and Lists, and changes what exists only if asked', async () => {
    const choose = (...files: readonly object[]) =>
      page.locator('input[type=file]').setInputFiles(
        files.map((file, at) => ({
          name: `${at}.json`,
          mimeType: 'application/json',
          buffer: Buffer.from(JSON.stringify(file)),
        })),
      );
    const exported = await api().resource(configmaps).get(named);
    const changed = { ...exported, data: { size: 'large' } };
    const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
    const items = [
      changed,
      { ...exported, metadata: { ...exported.metadata, namespace: 'new' } },
      core('Lamp', 'new', '', { apiVersion: 'example.com/v1', metadata: { generateName: 'lamp-' } }),
      core('CustomResourceDefinition', undefined, 'lamps.example.com', {
        apiVersion: 'apiextensions.k8s.io/v1',
        spec: { group: 'example.com', scope: 'Namespaced', names: { plural: 'lamps', kind: 'Lamp' }, versions },
      }),
    ];
    await open('configmaps');
    await press(page, 'Create');
    await choose({ apiVersion: 'v1', kind: 'List', items }, core('Namespace', undefined, 'new'));
    await textOf(page.locator('dialog .boxed')).toContain('ConfigMap sample/sampleexists, and stays');
    await confirm(page, 'Create');
    await page.getByText('Created 4 objects').waitFor();
    const dataIn = async (namespace: string) =>
      (
        await api()
          .resource(configmaps)
          .get({ ...named, namespace })
      ).data;
    expect([await dataIn('sample'), await dataIn('new')]).toEqual([{ colour: 'teal' }, { colour: 'teal' }]);

    await press(page, 'Create');
    await choose(changed, core('Sample', 'sample', 'sample', { apiVersion: 'example.com/v1', spec: { instances: 4 } }));
    await page.getByText('All of them exist').waitFor();
    await page.getByLabel('Update objects that exist').check();
    await textOf(page.locator('dialog .added')).toMatch(/size: large.*instances: 4/s);
    await confirm(page, 'Apply');
    expect(await dataIn('sample')).toEqual({ colour: 'teal', size: 'large' });
  });

  it('starts Create with an example that the server accepts', async () => {
    const empty = await startEmpty(app.directory, 'on');
    onTestFinished(empty.close);
    const served = clientOf(empty.cluster, admin);
    const routes = { method: 'GET', path: '/apis/gateway.networking.k8s.io/v1/httproutes', headers: {} };
    await expect.poll(async () => (await served.raw(routes)).status).toBe(200);
    await open('', await empty.dashboard(admin));
    await page.getByRole('link', { name: 'HTTPRoutes' }).waitFor();
    const links = await page.locator('.navigation .entries p ~ a').all();
    const views = await Promise.all(links.map(async (link) => `${await link.getAttribute('href')}`.slice(2)));
    expect(views).toContain('services');
    for (const view of [...views, 'networkpolicies.networking.k8s.io', 'serviceaccounts']) {
      await opened.show(view);
      await press(page, 'Create');
      await textOf(page.getByRole('dialog')).toContain('The dry run passed');
      await press(page, 'Cancel');
    }
  });

  it('keeps each tab on its own cluster', async () => {
    const staging = await startEmpty(app.directory);
    onTestFinished(staging.close);
    await open('deployments.apps', await demo.dashboard(admin, undefined, [await staging.target(admin, 'staging')]));
    const first = await page.context().newPage();
    onTestFinished(() => first.close());
    await first.goto(page.url());
    await press(page, 'Switch the cluster');
    await page.getByRole('link', { name: /^staging/ }).click();
    await page.getByText('Create from YAML').waitFor();
    expect(await page.evaluate('fetch("../../k8s/version").then(({ status }) => status)')).toBe(403);
    const countIn = async ({ cluster }: Demo) =>
      (await clientOf(cluster, admin).resource(deployments).list({ namespace: 'default' })).items.length;
    for (const [tab, shown, counts] of [
      [first, /on production/, [1, 0]],
      [page, /on staging.*--context staging/, [1, 1]],
    ] as const) {
      await press(tab, 'Create');
      await textOf(tab.getByRole('dialog')).toMatch(new RegExp(shown, 's'));
      await confirm(tab, 'Create');
      expect([await countIn(demo), await countIn(staging)]).toEqual(counts);
    }
    await press(page, 'Switch the cluster');
    await page.getByRole('link', { name: /^production/ }).click();
    await page.locator('.brand > [title=Cluster]:text-is("production")').waitFor();
  });

  it('has no finding of axe in these views, in either theme', async () => {
    const findings: string[] = [];
    await open('');
    for (const scene of scenesOfEveryKind) {
      await enter(opened, scene);
      const found = await findingsOfAxe(page, ['.navigation .entries', '.ticks', '.table']);
      findings.push(...found.map((each) => `${scene.name}, ${each}`));
    }
    expect(findings, findings.join('\n')).toEqual([]);
  });
});
