/**
 * The containerd of a node: checks the machine, writes the configuration, starts and removes it, and builds and imports local images.
 *
 * @example
 * import { detectHost, nodePaths, prepareNode, removeNode, startContainerd } from '@trireme/adapter-containerd';
 *
 * const paths = nodePaths({ cluster: 'demo', node: 'node-1', home: '/root/.trireme/demo' });
 * await prepareNode({ paths, host: await detectHost(), podCidr: '10.244.0.0/24' });
 * await startContainerd(paths);
 * await removeNode(paths);
 */
export { removeTornCniResults } from './cni-results.ts';
export { type ConfigAddition, readConfigAdditions } from './config-additions.ts';
export { closedPullEnvironment, defaultSandboxImage } from './containerd-config.ts';
export { detectHost, type HostFacts, readContainerdVersion, unpackedBusyboxPath } from './detect-host.ts';
export { syncImages, withDurablePulls } from './durable-images.ts';
export { createHostPortRepair } from './host-ports.ts';
export { busyboxNames, ensureBusyboxArchive, localBusyboxImage, localImages } from './image/busybox-images.ts';
export { createImageArchive } from './image/oci-archive.ts';
export { streamImage } from './image/stream-image.ts';
export { createTar } from './image/tar.ts';
export { importArchive } from './import-archive.ts';
export { importImages, releaseOfficialNames } from './import-images.ts';
export { cgroupObstacle, type HostVerdict, installAdvice, judgeHost, selinuxWarning } from './judge-host.ts';
export {
  type LoadedImage,
  listLoadedImages,
  loadImages,
  removeLoadedImages,
  withLoadedImagesPinned,
} from './loaded-images.ts';
export {
  checkConfigAdditions,
  type NodeSetup,
  nodeCommand,
  prepareForAnyRuntime,
  prepareNode,
  startContainerd,
  waitForContainerd,
} from './node.ts';
export { type NodePaths, nodePaths, shortTag } from './node-paths.ts';
export { containerdOf, shimsOf } from './node-processes.ts';
export { changeNodeRecord, type PathChoice, readNodeRecord } from './node-record.ts';
export { removeNode, stopContainerd } from './remove-node.ts';
export {
  earlierCniConfig,
  findMountNamespace,
  mountStandardPaths,
  prepareStandardPaths,
  releaseStandardPaths,
  type StandardSetup,
  standardPaths,
} from './standard-paths.ts';
