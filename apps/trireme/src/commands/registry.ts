import type { Command } from 'commander';
import { registerAdopt } from './adopt/command.ts';
import { registerAgent } from './agent/command.ts';
import { registerBackup } from './backup/command.ts';
import { registerBlame } from './blame/command.ts';
import { registerCertificate } from './certificate/command.ts';
import { registerCheck } from './check/command.ts';
import { registerCheckObjects } from './check-objects/command.ts';
import { registerCompletion } from './completion/command.ts';
import { registerControllers } from './controllers/command.ts';
import { registerDaemon } from './daemon/command.ts';
import { registerDashboard } from './dashboard/command.ts';
import { registerDown } from './down/command.ts';
import { registerEncryption } from './encryption/command.ts';
import { registerEnvtest } from './envtest/command.ts';
import { registerHelp } from './help/command.ts';
import { registerHttpProxy } from './http-proxy/command.ts';
import { registerImages } from './images/command.ts';
import { registerInstall } from './install/command.ts';
import { registerKubeconfig } from './kubeconfig/command.ts';
import { registerKubectl } from './kubectl/command.ts';
import { registerKubectlPlugins } from './kubectl-plugins/command.ts';
import { registerLoad } from './load/command.ts';
import { registerLogs } from './logs/command.ts';
import { registerMember } from './member/command.ts';
import { registerNode } from './node/command.ts';
import { registerNodeLink } from './node-link/command.ts';
import { registerDiff, registerGet, registerHistory, registerUndelete } from './past/command.ts';
import { registerProbe } from './probe/command.ts';
import { registerProxy } from './proxy/command.ts';
import { registerReboot, registerShutdown } from './reboot/command.ts';
import { registerRecover } from './recover/command.ts';
import { registerRegistries } from './registries/command.ts';
import { registerServer } from './server/command.ts';
import { registerService } from './service/command.ts';
import { registerSetup } from './setup/command.ts';
import { registerSimulate } from './simulate/command.ts';
import { registerStatus } from './status/command.ts';
import { registerStore } from './store/command.ts';
import { registerTestCluster } from './test-cluster/command.ts';
import { registerToken } from './token/command.ts';
import { registerTop } from './top/command.ts';
import { registerTypes } from './types/command.ts';
import { registerUninstall } from './uninstall/command.ts';
import { registerUp } from './up/command.ts';
import { registerUpgrade, registerUpgradeWorker } from './upgrade/command.ts';
import { registerUser } from './user/command.ts';
import { registerVersion } from './version/command.ts';
import { registerVolume } from './volume/command.ts';
import { registerWatchdog } from './watchdog/command.ts';
import { registerWhatIf } from './what-if/command.ts';
import { registerWhy } from './why/command.ts';

/** All subcommands by task, in the order of the help text. */
export const commandGroups: Readonly<Record<string, readonly ((program: Command) => void)[]>> = {
  Start: [
    registerSetup,
    registerAdopt,
    registerUp,
    registerDown,
    registerKubeconfig,
    registerKubectl,
    registerLoad,
    registerImages,
  ],
  Look: [registerStatus, registerDashboard, registerWhy, registerLogs, registerTop, registerCheck],
  'The past, and what if': [
    registerHistory,
    registerDiff,
    registerGet,
    registerBlame,
    registerUndelete,
    registerWhatIf,
  ],
  Maintain: [
    ...[registerBackup, registerRecover, registerUpgrade, registerReboot, registerShutdown],
    ...[registerToken, registerMember, registerNode, registerUser],
    ...[registerVolume, registerCertificate, registerEncryption, registerRegistries, registerUninstall],
  ],
  Test: [registerEnvtest, registerTestCluster, registerSimulate, registerTypes],
  Parts: [registerServer, registerAgent, registerService, registerStore],
  'This program': [registerInstall, registerKubectlPlugins, registerCompletion, registerVersion, registerHelp],
  Internal: [
    ...[registerControllers, registerProxy, registerHttpProxy, registerWatchdog, registerProbe, registerDaemon],
    ...[registerUpgradeWorker, registerCheckObjects, registerNodeLink],
  ],
};
