import type { CloudProviderOptions } from '../options/cloud-provider.ts';
import type { ControlLoopOptions } from '../options/control-loop-options.ts';

export interface ControllersOptions extends CloudProviderOptions, ControlLoopOptions {
  readonly dataDir: string;
  readonly server: string;
  readonly identity: string;
}
