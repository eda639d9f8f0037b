/**
 * An interface for every effect: time, randomness, disks, sockets, storage, containers. Production code takes
 * these and nothing else, so the whole control plane can run in one process under a virtual clock and one seed.
 *
 * @example
 * import { type Time, sleep } from '@trireme/ports';
 *
 * async function heartbeat(time: Time, beat: () => void): Promise<void> {
 *   for (;;) {
 *     beat();
 *     await sleep(time, 10_000);
 *   }
 * }
 */
export type { AcmeAccount, AcmeClient, AcmeFailure, IssuedCertificate } from './acme-client.ts';
export type { CertificateIssuer, CertificateOptions, CertificateRequest } from './certificate-issuer.ts';
export type {
  CgroupCpu,
  CgroupDisk,
  CgroupLimitHits,
  CgroupMemory,
  CgroupPressure,
  CgroupUsage,
  PressureStall,
  StallTime,
} from './cgroup-usage.ts';
export type { Cipher, Ciphers, EncryptedKey, KeyService } from './ciphers.ts';
export type { ClaimDriver, ClaimDrivers, ClaimIdentity, DeviceHealthReport, PreparedDevice } from './claim-drivers.ts';
export {
  type AppArmorProfile,
  type ContainerConfig,
  type ContainerRuntime,
  type ContainerSecurityContext,
  type ContainerState,
  type ContainerStats,
  type ContainerStatus,
  type ContainerSummary,
  type ExecResult,
  type HostProtection,
  type IdMapping,
  type ImageAuth,
  type ImageInfo,
  type LinuxResources,
  type NamespaceMode,
  type NamespaceOptions,
  type PodSandboxConfig,
  type PodSandboxStatus,
  type PodSandboxSummary,
  type RuntimeCallOptions,
  type RuntimeCondition,
  RuntimeError,
  type RuntimeErrorCode,
  type RuntimeFeatures,
  type RuntimeHandler,
  type RuntimeMount,
  type SandboxSecurityContext,
  type SeccompProfile,
  type SeLinuxOptions,
  type StreamRequest,
  type TunnelTarget,
  type UserMappings,
} from './container-runtime.ts';
export type {
  ClaimedDevice,
  DeviceAccess,
  DevicePlugin,
  DevicePluginOptions,
  DevicePlugins,
  DeviceRegistration,
  PluginDevice,
  PodDevices,
  PodResourcesSource,
  ResourceDevice,
  SocketService,
} from './device-plugins.ts';
export { type Disk, DiskError, type DiskErrorCode, type DiskFile } from './disk.ts';
export type { DnsAnswer, DnsForwarder, DnsServerAddress, DnsTransport } from './dns.ts';
export {
  type Body,
  type ByteStream,
  type Headers,
  type HttpHandler,
  type HttpRequest,
  type HttpResponse,
  type HttpTransport,
  type Peer,
  readBody,
} from './http.ts';
export {
  type CallOptions,
  type Compare,
  type DeleteRangeRequest,
  foundedClusterId,
  type Header,
  type KeyRange,
  type KeyValue,
  type Kv,
  KvError,
  type KvErrorCode,
  type KvEvent,
  type KvStatus,
  type LeaseId,
  type LeaseStatus,
  type Op,
  type OpResponse,
  type PutRequest,
  prefixEnd,
  type RangeRequest,
  type RangeResponse,
  type Revision,
  type TxnRequest,
  type TxnResponse,
  type WatchRequest,
  type WatchResponse,
  type WatchStream,
} from './kv.ts';
export { type Logger, type LogLevel, silentLogger } from './log.ts';
export {
  type CgroupLimits,
  type DiskSpace,
  type FileAccess,
  type FileStat,
  type NodeFile,
  type NodeFiles,
  NodeFilesError,
  type NodeFilesErrorCode,
} from './node-files.ts';
export {
  type ConnectionTable,
  type MachineLink,
  type NodeRoute,
  type PacketFilter,
  podBridge,
  type RouteTable,
  type Tunnel,
  type TunnelPeer,
  type Tunnels,
  type UdpFlow,
  type WireGuard,
  type WireGuardLink,
} from './node-network.ts';
export type { NodePrograms, ProgramResult } from './node-programs.ts';
export { createPace } from './pace.ts';
export type { PeerAddress, PeerTransport } from './peer-transport.ts';
export type {
  CertificateFacts,
  CreatePodKey,
  PodCa,
  PodCertificates,
  PodKey,
} from './pod-certificates.ts';
export type { PodWatchdog } from './pod-watchdog.ts';
export type { HttpProbe, ProbeOutcome, Prober, ProbeTarget } from './prober.ts';
export { type Random, randomSuffix, randomUuid } from './random.ts';
export type { ConnectRemoteServer, RemoteServer, RemoteServerTls, ServerRoute } from './remote-server.ts';
export type {
  StateLevel,
  StateLevelBatch,
  StateLevelChange,
  StateLevelIterator,
  StateLevelRange,
  StateLevelRead,
  StateLevelSnapshot,
} from './state-level.ts';
export {
  type BuiltInStorage,
  type ExpandRequest,
  type PluginInfo,
  type PublishRequest,
  type StageRequest,
  type StorageAccessMode,
  type StorageCapability,
  type StorageDriver,
  StorageDriverError,
  type StorageDriverErrorCode,
  type StorageDrivers,
  type StorageNodeInfo,
  type StorageUsage,
  type VolumeCapability,
} from './storage-drivers.ts';
export {
  type AuthChange,
  type AuthPermission,
  type AuthRole,
  type AuthState,
  type AuthUser,
  anonymousCaller,
  type StoreAuth,
  StoreAuthError,
  type StoreAuthErrorCode,
  type StoreCaller,
} from './store-auth.ts';
export {
  type AddMemberRequest,
  type KeySpaceHash,
  type MemberChange,
  type StoreAlarm,
  type StoreMember,
  StoreMemberError,
  type StoreMemberErrorCode,
  type StoreMemberInfo,
  type StoreSnapshot,
} from './store-member.ts';
export { type CancelSignal, type Clock, sleep, type Time, type Timer, type Timers } from './time.ts';
export {
  type Signature,
  type SignatureAlgorithm,
  signatureAlgorithms,
  type VerifySignature,
} from './verify-signature.ts';
export type { VirtualAddresses } from './virtual-addresses.ts';
export type { World } from './world.ts';
