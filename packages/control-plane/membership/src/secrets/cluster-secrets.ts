import { toBase64 } from '@trireme/base';
import type { BackupSetup } from './backup-setup.ts';
import { type Ca, caMark, deriveSecret, type KeyPair, sha256Hex } from './pem.ts';

/** Keys for Secrets in the store: 32 bytes in base64. */
export interface EncryptionKeys {
  /** Encrypts. */
  readonly current: string;
  /** Present as long as a Secret may be encrypted with it. */
  readonly old?: string;
}

/** The keys that `certificate rotate-ca` and `certificate rotate-service-account-key` replace. */
export type RotatingKeys = Partial<Pick<ClusterSecrets, 'ca' | 'peerCa' | 'serviceAccountKey' | 'caCrossPem'>>;

/** The state of a rotation (rotation.ts). Members accept `keys` beside the present ones, and never sign with them. */
export interface Rotation {
  /** 'trust': the keys replace the present ones once every member knows them. 'retire': they were replaced. */
  readonly phase: 'trust' | 'retire';
  readonly keys: RotatingKeys;
  /** When the phase began. */
  readonly sinceMs: number;
  /** How long replaced keys stay valid. */
  readonly overlapMs: number;
}

/** The secrets that all members of a cluster share. They allow signing certificates and service account tokens. */
export interface ClusterSecrets {
  readonly formatVersion: 2;
  /** Increased by each change, so that members can tell the newest. */
  readonly generation: number;
  readonly rotation?: Rotation;
  /** A rotation of the key of service accounts, while `rotation` is one of the CAs. */
  readonly secondRotation?: Rotation;
  /** Signs the API's serving certificates and all client certificates. */
  readonly ca: Ca;
  /**
   * The certificate of `ca`, cross-signed by the former CA. Servers send it, so that pods and kubeconfigs that
   * trust only the former CA keep working.
   */
  readonly caCrossPem?: string;
  /** The CA for clients of the cluster that `adopt` has moved in. It is trusted as long as the own CA with `caMark`. */
  readonly adopted?: { readonly clientCaPem: string; readonly clientCaName: string; readonly caMark: string };
  /** Signs only certificates between members, so an API client cannot act as a member. */
  readonly peerCa: Ca;
  readonly serviceAccountKey: KeyPair;
  readonly encryptionKey: EncryptionKeys;
  /** Encrypts the keys of this file when they pass through the store: 32 bytes in base64. */
  readonly sealingKey: string;
  readonly backup?: BackupSetup | undefined;
  /** The secret parts of the join tokens of a cluster from the first release, which kept them here. */
  readonly serverSecret?: string;
  readonly agentSecret?: string;
}

/** The file of the first release. */
export type FirstSecrets = Pick<ClusterSecrets, 'ca' | 'peerCa' | 'serviceAccountKey' | 'serverSecret' | 'agentSecret'>;

/** All members derive the same new keys from the CA's key, without communication. */
export function upgradeSecrets(secrets: FirstSecrets | ClusterSecrets): ClusterSecrets {
  // Files from before rotation existed have no generation.
  if ('formatVersion' in secrets) return { ...secrets, generation: secrets.generation ?? 1 };
  const key = (purpose: string): string => toBase64(deriveSecret(secrets.ca, purpose));
  return {
    formatVersion: 2,
    generation: 1,
    ...secrets,
    encryptionKey: { current: key('secrets in the store') },
    sealingKey: key('cluster secrets in the store'),
  };
}

/** The CA that signs certificates, and during a rotation also the previous or the next CA. */
export function trustedCas({ ca, rotation }: ClusterSecrets): readonly Ca[] {
  return [ca, ...(rotation?.keys.ca ? [rotation.keys.ca] : [])];
}

/** The certificates of all CAs that clients of the API should trust, in PEM. The present one is first. */
export function caBundle(secrets: ClusterSecrets): string {
  return trustedCas(secrets)
    .map(({ certificatePem }) => certificatePem)
    .join('');
}

/** The certificates of the CAs whose clients the API accepts, in PEM. */
export function clientCaBundle(secrets: ClusterSecrets): string {
  const { adopted } = secrets;
  const isTrusted = adopted && trustedCas(secrets).some((ca) => caMark(ca.certificatePem) === adopted.caMark);
  return caBundle(secrets) + (isTrusted ? adopted.clientCaPem : '');
}

/** True for the kubelets and controllers of an adopted cluster. They find this API at the address of theirs, and must not act on it. */
export function isOldComponent(
  { adopted }: ClusterSecrets,
  certificate: { readonly commonName: string; readonly issuerName?: string | undefined } | undefined,
): boolean {
  if (!adopted || certificate?.issuerName !== adopted.clientCaName) return false;
  return /^system:(node:|kube-|k3s-|apiserver$)/.test(certificate.commonName);
}

/** Changes when nodes need new certificates or have to trust other CAs. */
export function trustIdOf(secrets: ClusterSecrets): string {
  return sha256Hex(caBundle(secrets)).slice(0, 16);
}

/** The certificates of the CAs for connections between members, in PEM. */
export function peerCaBundle({ peerCa, rotation }: ClusterSecrets): string {
  return `${peerCa.certificatePem}${rotation?.keys.peerCa?.certificatePem ?? ''}`;
}

export function rotationsOf({ rotation, secondRotation }: ClusterSecrets): readonly Rotation[] {
  return [rotation, secondRotation].filter((each) => each !== undefined);
}

/** The key that signs service account tokens, and during a rotation also the previous or the next key. */
export function trustedTokenKeys(secrets: ClusterSecrets): readonly KeyPair[] {
  return [secrets.serviceAccountKey, ...rotationsOf(secrets).flatMap(({ keys }) => keys.serviceAccountKey ?? [])];
}
