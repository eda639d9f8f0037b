/**
 * Reads manifests in every form that kubectl reads. `./host` keeps a server's directory of manifests applied, without servers
 * undoing each other's work. `./charts` installs HelmCharts.
 *
 * @example
 * import { readManifest } from '@trireme/manifests';
 *
 * const [namespace] = readManifest('apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n');
 */

export { readManifest, readNewObjects } from './read-manifest.ts';
