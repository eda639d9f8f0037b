import type { ContainerRuntime } from '@trireme/ports';
import { type CriCalls, defaultTimeoutMs } from './calls.ts';
import { sandboxConfigMessage } from './from-port.ts';
import type { SandboxMessage, SandboxStatusMessage } from './messages.ts';
import { requirePart, sandboxStatusOf, sandboxSummaryOf } from './to-port.ts';

type Part = Pick<
  ContainerRuntime,
  | 'version'
  | 'status'
  | 'features'
  | 'runPodSandbox'
  | 'stopPodSandbox'
  | 'removePodSandbox'
  | 'podSandboxStatus'
  | 'listPodSandboxes'
>;

interface VersionMessage {
  readonly runtimeName: string;
  readonly runtimeVersion: string;
  readonly runtimeApiVersion: string;
}

interface StatusMessage {
  readonly status: {
    readonly conditions?: readonly { type: string; status: boolean; reason: string; message: string }[];
  } | null;
  readonly runtimeHandlers?: readonly {
    readonly name: string;
    readonly features: { readonly recursiveReadOnlyMounts: boolean; readonly userNamespaces: boolean } | null;
  }[];
  readonly features: { readonly supplementalGroupsPolicy: boolean } | null;
  /** JSON texts. */
  readonly info?: Readonly<Record<string, string>>;
}

/** Runtimes do not report this feature. Older ones ignore the image of a mount. */
function mountsImages({ runtimeName, runtimeVersion }: VersionMessage): boolean {
  const [major = 0, minor = 0] = runtimeVersion.match(/\d+/g)?.map(Number) ?? [];
  return runtimeName !== 'containerd' || major > 2 || (major === 2 && minor >= 1);
}

/** Runtimes do not report this feature either. containerd shows in its configuration whether CDI is on, which is the default from 2.0. */
function injectsCdiDevices({ runtimeName, runtimeVersion }: VersionMessage, configuration = ''): boolean {
  if (runtimeName !== 'containerd') return runtimeName === 'cri-o';
  const [major = 0, minor = 0, patch = 0] = runtimeVersion.match(/\d+/g)?.map(Number) ?? [];
  const setting = /"enableCDI":\s*(\w+)/.exec(configuration)?.[1];
  return major >= 2 ? setting !== 'false' : minor >= 7 && patch >= 2 && setting === 'true';
}

export function sandboxCalls(calls: CriCalls): Part {
  return {
    async version() {
      const answer = await calls.runtime<VersionMessage>('Version', { version: 'v1' });
      return { name: answer.runtimeName, version: answer.runtimeVersion, apiVersion: answer.runtimeApiVersion };
    },
    async status() {
      const answer = await calls.runtime<StatusMessage>('Status', {});
      return answer.status?.conditions ?? [];
    },
    async features() {
      const [{ runtimeHandlers = [], features, info }, version] = await Promise.all([
        calls.runtime<StatusMessage>('Status', { verbose: true }),
        calls.runtime<VersionMessage>('Version', { version: 'v1' }),
      ]);
      const handlers = runtimeHandlers.map((handler) => ({
        name: handler.name,
        userNamespaces: handler.features?.userNamespaces ?? false,
        recursiveReadOnlyMounts: handler.features?.recursiveReadOnlyMounts ?? false,
      }));
      const supplementalGroupsPolicy = features?.supplementalGroupsPolicy ?? false;
      const cdiDevices = injectsCdiDevices(version, info?.config);
      return { handlers, supplementalGroupsPolicy, imageVolumes: mountsImages(version), cdiDevices };
    },
    async runPodSandbox(config, options) {
      const request = { config: sandboxConfigMessage(config), runtimeHandler: config.runtimeHandler };
      const answer = await calls.runtime<{ readonly podSandboxId: string }>('RunPodSandbox', request, {
        timeoutMs: 2 * defaultTimeoutMs,
        signal: options?.signal,
      });
      return answer.podSandboxId;
    },
    stopPodSandbox: (id) => calls.gone('StopPodSandbox', { podSandboxId: id }),
    removePodSandbox: (id) => calls.gone('RemovePodSandbox', { podSandboxId: id }),
    async podSandboxStatus(id) {
      const answer = await calls.runtime<{ readonly status: SandboxStatusMessage | null }>('PodSandboxStatus', {
        podSandboxId: id,
      });
      return sandboxStatusOf(requirePart(answer.status, `the status of pod sandbox ${id}`));
    },
    async listPodSandboxes() {
      const answer = await calls.runtime<{ readonly items?: readonly SandboxMessage[] }>('ListPodSandbox', {});
      return (answer.items ?? []).map(sandboxSummaryOf);
    },
  };
}
