/**
 * The settings of a cluster for image registries, in the format of k3s's `registries.yaml`: mirrors, certificates, plain HTTP and
 * passwords. Pure functions.
 *
 * @example
 * const { registries, warnings } = readRegistries('mirrors: {docker.io: {endpoint: ["http://10.0.0.5:5000"]}}');
 * const files = hostsFiles(registries, (path) => path); // 'docker.io' and the text of its hosts.toml
 */
export { generatedMark, hostsFiles } from './hosts-files.ts';
export { readRegistries } from './read-registries.ts';
export {
  type LoopbackAddress,
  loopbackAddresses,
  namedFiles,
  noRegistries,
  pullLogins,
  pullOrder,
  type Registries,
} from './registries.ts';
export {
  fileKey,
  type RegistriesReport,
  registriesAnnotation,
  registriesIn,
  registriesKey,
  registriesReportOf,
} from './registries-secret.ts';
