import type { CloudNode } from '@trireme/rules/nodes';
import type { OptionsOf } from '@trireme/settings';

export interface AgentOptions extends OptionsOf<'agent'> {
  /** False: `--no-config`. */
  readonly config?: string | false;
}

export function cloudNodeOf({ cloudProvider, providerId }: AgentOptions): CloudNode | undefined {
  return cloudProvider && { providerId };
}

/** POST of a tar archive to /images?name=IMAGE at a kubelet imports its images. DELETE removes them, and GET /images lists them. */
export const imagesRoot = 'images';

/** `up` sets it to 'wanted' for a node that needs a mount namespace. Inside that, it is 'entered'. */
export const mountNamespaceVariable = 'TRIREME_MOUNT_NAMESPACE';
