import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';

/** The name of the VolumeAttachment of a volume to a node. The scheme is upstream's: the kubelet finds the object by it. */
export function attachmentName(volumeHandle: string, driver: string, nodeName: string): string {
  return `csi-${hexHash(`${volumeHandle}${driver}${nodeName}`)}`;
}

/** The name of a volume in `volumesAttached` and `volumesInUse` of a node: 'kubernetes.io/csi/DRIVER^HANDLE'. */
export function attachmentVolumeName(volumeHandle: string, driver: string): string {
  return `kubernetes.io/csi/${driver}^${volumeHandle}`;
}

/** SHA-256 in hexadecimal digits. */
export function hexHash(text: string): string {
  return bytesToHex(sha256(utf8ToBytes(text)));
}
