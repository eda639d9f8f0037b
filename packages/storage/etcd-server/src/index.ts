/**
 * The store on a real disk, and the process `store serve`, which takes etcd's flags and serves etcd's API.
 */

export { type Flag, flagTable } from './flag-table.ts';
export { identifyCluster, parseInitialCluster } from './initial-cluster.ts';
export { passwordsCommand } from './passwords/password-question.ts';
export { serveHelp } from './serve-help.ts';
export { etcdServices } from './store/etcd-services.ts';
export { explainFullDisk } from './store/full-disk.ts';
export { revisionIn, withMemberData } from './store/member-data.ts';
export { createPlatformSha256 } from './store/platform-sha256.ts';
export { publishMember, retryUntilDone } from './store/publish-member.ts';
export { createStoreMetrics } from './store/store-metrics.ts';
export { hasLogIn, storeOnDisk } from './store/store-on-disk.ts';
export { readStoreRecord, writeStoreRecord } from './store-record.ts';
