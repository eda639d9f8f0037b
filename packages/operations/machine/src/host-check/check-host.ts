import type { Finding } from './finding.ts';
import type { HostNeeds } from './host-needs.ts';
import { judgeMachine } from './judge-machine.ts';
import { measureMachine } from './measure-machine.ts';

/** Measures this machine and judges it. Changes no setting, but the kernel may load the modules that it is asked for. */
export async function checkHost(needs: HostNeeds): Promise<readonly Finding[]> {
  return judgeMachine(await measureMachine(needs), needs);
}
