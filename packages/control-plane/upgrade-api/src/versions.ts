import { nodeKeyAnnotation } from '@trireme/membership';

/**
 * The data format of this release, as the first release that reads it. Raise it when a release stores something that its predecessor
 * would misread, and store that only once the cluster has the format.
 */
export const newestFormat = '0.3.0';

/**
 * Compares the releases of two versions, and ignores their builds. A pre-release counts as its release, whose formats it has. Undefined
 * stands for the releases that state no version.
 */
export function isOlder(version: string | undefined, than: string): boolean {
  if (version === undefined) return true;
  const [own, other] = [numbersOf(version), numbersOf(than)];
  return (own.map((number, at) => number - (other[at] ?? 0)).find((difference) => difference !== 0) ?? 0) < 0;
}

function numbersOf(version: string): readonly number[] {
  return (/^\d+\.\d+\.\d+/.exec(version)?.[0] ?? '0').split('.').map(Number);
}

/** 0.1 and 0.2 report no version. */
export function versionText(version: string | undefined): string {
  return version ?? '0.1 or 0.2';
}

/**
 * 'v1.36.0+trireme-0.3.0-1a2b3c4d'. Every release overwrites this field of its Node, so it is also right after a node went back to an
 * older one, which an annotation would not be.
 */
export function kubeletVersionOf(kubernetesVersion: string, version: string): string {
  return `${kubernetesVersion}+trireme-${version.replace('+', '-')}`;
}

/** The reverse of `kubeletVersionOf`. A pre-release can contain hyphens, and a build cannot. */
export function versionOfKubelet(kubeletVersion: string | undefined): string | undefined {
  const [, release, build] = /\+trireme-(\d.*)-([^-]+)$/.exec(kubeletVersion ?? '') ?? [];
  return release && `${release}+${build}`;
}

/** The kubelets of 0.1 and 0.2 report exactly this. */
const firstKubeletVersion = 'v1.36.0';

interface NodeFacts {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> | undefined };
  readonly status?: { readonly nodeInfo?: { readonly kubeletVersion?: string | undefined } | undefined } | undefined;
}

/** True for a Node that no agent of Trireme runs: one of kwok, of virtual-kubelet or of Kubernetes' own kubelet. */
export function isForeignNode({ metadata, status }: NodeFacts): boolean {
  const kubeletVersion = status?.nodeInfo?.kubeletVersion;
  // A join creates the Node before its kubelet reports.
  if (!kubeletVersion) return metadata.annotations?.[nodeKeyAnnotation] === undefined;
  return kubeletVersion !== firstKubeletVersion && versionOfKubelet(kubeletVersion) === undefined;
}
