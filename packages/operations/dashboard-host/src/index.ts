/**
 * Serves the dashboard to a browser, and passes its requests to any Kubernetes API. It has no rights of its own: each request
 * carries the credentials of its user. `routes.ts` lists what the app can ask for.
 *
 * @example
 * import { startDashboard } from '@trireme/dashboard-host';
 *
 * const dashboard = await startDashboard(contextTarget(['/home/ada/.kube/config']), {});
 * console.log(dashboard.url); // http://127.0.0.1:41000/?secret=...
 * await dashboard.close();
 */
export { dashboardManifests, dashboardNamespace, proxyPath } from './manifests.ts';
export { type ServeOptions, serveDashboard } from './serve-dashboard.ts';
export { startDashboard } from './start-dashboard.ts';
