import type { Visit } from './browser.ts';

/** A view of the dashboard, and how to get there. */
export interface Scene {
  readonly name: string;
  readonly route: string;
  /** Selectors to click in turn. */
  readonly clicks?: readonly string[];
  /** Typed after the clicks. */
  readonly typed?: string;
  /** Selectors that match when the view is complete. */
  readonly ready: readonly string[];
}

const checkout = 'deployments.apps?open=deployments.apps/shop/checkout';
const button = (name: string): string => `button:text-is("${name}")`;
const tried = ['.modal .difference', 'text=The dry run passed'];

/** The views of the demo. `fromMs`: a moment early in its history. */
export function scenesOfDemo(fromMs: number): readonly Scene[] {
  return [
    { name: 'home', route: '', ready: ['.problem >> nth=1', '.feed li', '.spark'] },
    { name: 'pods', route: 'pods', ready: ['.table .spark'] },
    { name: 'object', route: checkout, ready: ['.blamed .pill', '.tree ul ul ul ul', button('Roll back')] },
    {
      name: 'past',
      route: checkout,
      clicks: ['text=See it before'],
      ready: ['.past-label', '.drawer-head .status.ok', button('Restore')],
    },
    { name: 'logs', route: `${checkout}&tab=logs`, ready: ['.log-line'] },
    {
      name: 'usage',
      route: 'pods?namespace=shop&open=deployments.apps/shop/storefront&tab=usage',
      ready: ['.plot canvas'],
    },
    { name: 'history', route: `${checkout}&tab=history`, ready: ['.difference'] },
    { name: 'yaml', route: `${checkout}&tab=yaml`, ready: ['.cm-line'] },
    { name: 'roll-back', route: checkout, clicks: [button('Roll back')], ready: tried },
    { name: 'revert', route: checkout, clicks: [button('Revert')], ready: tried },
    { name: 'scale', route: checkout, clicks: [button('Scale'), '[aria-label="One more"]'], ready: tried },
    {
      name: 'deleted',
      route: '?open=deployments.apps/shop/coupons',
      clicks: [button('Restore')],
      ready: ['.modal .boxed'],
    },
    { name: 'secret', route: 'secrets?open=secrets/shop/database', ready: [button('Reveal')] },
    { name: 'drain', route: 'nodes?open=nodes//node-2', clicks: [button('Drain')], ready: ['.modal .boxed'] },
    { name: 'timeline', route: 'timeline', ready: ['.lane .event'] },
    { name: 'compare', route: `compare?from=${new Date(fromMs).toISOString()}`, ready: ['.difference'] },
    { name: 'events', route: 'events', ready: ['.table .status'] },
    { name: 'kinds', route: 'kinds', ready: ['text=StorageClasses'] },
    {
      name: 'palette',
      route: 'services',
      clicks: ['.search'],
      typed: 'check',
      ready: ['[role=option] >> text=Service in shop'],
    },
    {
      name: 'create',
      route: 'configmaps?namespace=shop',
      clicks: ['role=button[name="Create"]'],
      ready: ['text=The dry run passed'],
    },
    { name: 'filtered', route: 'pods?filter=nothing', ready: ['text=Clear the filter'] },
    { name: 'no-history', route: 'pods?at=2001-01-01T00:00:00Z', ready: ['text=No history for this moment'] },
  ];
}

/** The route to the object of a kind in the cluster of `startEveryKind`. */
export const sample = (kind: string): string => `${kind}?namespace=sample&open=${kind}/sample/sample`;

/** For a dashboard that has a second cluster. */
export const scenesOfEveryKind: readonly Scene[] = [
  { name: 'pod', route: sample('pods'), ready: ['.notes li', button('Debug')] },
  { name: 'node', route: 'nodes?open=nodes//node-1', clicks: ['text=For each pod'], ready: ['.fold .portion'] },
  { name: 'ingress', route: sample('ingresses.networking.k8s.io'), ready: ['text=Valid for', '.records .chip'] },
  { name: 'policy', route: sample('networkpolicies.networking.k8s.io'), ready: ['.records >> text=sample-0'] },
  { name: 'role', route: sample('roles.rbac.authorization.k8s.io'), ready: ['text=Given to'] },
  { name: 'custom', route: sample('samples.example.com'), ready: ['.records >> text=ReplicaLags'] },
  { name: 'permissions', route: 'permissions?filter=system:serviceaccount:sample:sample', ready: ['.page .records'] },
  { name: 'run-job', route: sample('cronjobs.batch'), clicks: [button('Run now')], ready: ['text=The dry run passed'] },
  { name: 'debug', route: sample('pods'), clicks: [button('Debug')], ready: tried },
  { name: 'service', route: sample('services'), ready: ['h3:text-is("Endpoints")'] },
  { name: 'forward', route: sample('services'), clicks: [button('Forward a port')], ready: ['#port'] },
  {
    name: 'forwarded',
    route: sample('services'),
    clicks: [button('Forward a port'), button('Forward')],
    ready: [button('Stop')],
  },
  {
    name: 'clusters',
    route: sample('services'),
    clicks: [':is([aria-label="Show the pages"], .logo):visible', '[aria-label="Switch the cluster"]'],
    ready: ['.choice'],
  },
];

export const scenesOfEmptyCluster: readonly Scene[] = [
  { name: 'empty-home', route: '', ready: ['text=Deploy an example'] },
  { name: 'empty-list', route: 'deployments.apps', ready: ['text=Create from YAML'] },
  { name: 'empty-timeline', route: 'timeline?namespace=nowhere', ready: ['text=Nothing changed'] },
  { name: 'empty-compare', route: 'compare?namespace=nowhere', ready: ['text=No difference'] },
  { name: 'empty-object', route: 'pods?open=pods/default/web', ready: ['text=does not exist'] },
];

const wiki = 'releases?filter=default/wiki';

/** After `installReleases`. */
export const scenesOfReleases: readonly Scene[] = [
  { name: 'releases', route: 'releases', ready: [button('Restore')] },
  { name: 'release', route: wiki, clicks: [button('Reveal changed values')], ready: ['.why', '.difference'] },
  {
    name: 'release-roll-back',
    route: wiki,
    clicks: ['b:text-is("Revision 1")', button('Roll back to this')],
    ready: ['.modal .facts', '.modal >> text=helm is'],
  },
  { name: 'release-restore', route: 'releases', clicks: [button('Restore')], ready: ['.modal .boxed'] },
];

/** For a user with the role `view`. */
export const scenesOfViewer: readonly Scene[] = [
  { name: 'viewer', route: checkout, ready: ['.blamed .pill', '.tree ul ul ul ul'] },
  { name: 'viewer-home', route: '', ready: ['text=Not checked'] },
  { name: 'forbidden', route: 'secrets', ready: ['text=You may not see this'] },
];

export const loginScene: Scene = { name: 'login', route: '', ready: ['#token'] };

export async function enter({ page, show }: Visit, { route, clicks = [], typed, ready }: Scene): Promise<void> {
  if (await page.locator('dialog[open]').count()) await page.keyboard.press('Escape');
  await show(route);
  for (const selector of clicks) await page.locator(selector).first().click();
  if (typed) await page.locator('dialog input').fill(typed);
  for (const selector of ready) await page.locator(selector).first().waitFor({ state: 'attached' });
}
