import { existsSync } from 'node:fs';
import { runCommand } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { ShutdownGrace } from '@trireme/kubelet';
import type { AgentOptions } from './agent-options.ts';

/** The time for pods to end for good when the machine is switched off. Undefined if the options give none. */
export function shutdownGrace(options: AgentOptions): ShutdownGrace | undefined {
  const { shutdownGracePeriod: totalMs = 0, shutdownGracePeriodCriticalPods: criticalMs = 0 } = options;
  if (criticalMs > totalMs) {
    throw new CodedError(
      'shutdown-grace',
      'agent: --shutdown-grace-period-critical-pods is a part of --shutdown-grace-period and cannot be longer',
    );
  }
  return totalMs > 0 ? { totalMs, criticalMs } : undefined;
}

/** What an agent does with its pods when a signal ends it. */
export type PodsAtEnd =
  | { readonly type: 'leave' }
  /** As upstream's graceful node shutdown: the pods fail, and their controllers replace them. */
  | { readonly type: 'end'; readonly grace: ShutdownGrace }
  /** Their containers stop in order, and the same pods run again after the boot. */
  | { readonly type: 'suspend'; readonly limitMs: number };

/** Runs systemctl and returns its output. Undefined if it has not answered in time. */
type Systemctl = (...args: readonly string[]) => Promise<string | undefined>;

const killed = 137;
const systemctl: Systemctl = async (...args) => {
  const { code, stdout } = await runCommand('systemctl', args, { timeoutMs: 5000 });
  return code === killed ? undefined : stdout.trim();
};

/** The shortest time limit that a unit of the agent has had. */
const assumedStopTimeoutMs = 30_000;
/** systemd forces a shutdown after 30 minutes. */
const longestStopMs = 1_500_000;
/** For the agent's own end, before systemd kills it. */
const reserveMs = 5000;

/**
 * systemd also ends services to restart them, so only its state tells a shutdown. Without systemd, every signal counts as one
 * if --shutdown-grace-period is given, and none otherwise. `isOrdered`: the agent has taken the order of `reboot` or `shutdown`.
 */
export async function podsAtEnd(
  options: AgentOptions & { readonly isOrdered?: boolean },
  ask: Systemctl | false = existsSync('/run/systemd/system') && systemctl,
): Promise<PodsAtEnd> {
  const grace = shutdownGrace(options);
  if (!ask) return grace ? { type: 'end', grace } : { type: 'leave' };
  if (options.shutdownGracePeriod === 0) return { type: 'leave' };
  const state = options.isOrdered ? 'stopping' : ((await ask('is-system-running')) ?? (await ask('is-system-running')));
  // A needless stop only restarts the containers. A missed shutdown kills them without their hooks.
  if (state === undefined) return suspendWithin(assumedStopTimeoutMs);
  if (state !== 'stopping') return { type: 'leave' };
  if (grace) return { type: 'end', grace };
  return suspendWithin(stopTimeoutMs((await ask('show', '--property=TimeoutStopUSec', 'trireme-agent.service')) ?? ''));
}

function suspendWithin(timeoutMs: number): PodsAtEnd {
  return { type: 'suspend', limitMs: Math.max(timeoutMs / 2, timeoutMs - reserveMs) };
}

/** Reads 'TimeoutStopUSec=1min 30s'. */
function stopTimeoutMs(shown: string): number {
  const value = /^TimeoutStopUSec=(.*)$/m.exec(shown)?.[1] ?? '';
  const count = (unit: string): number => Number(new RegExp(`([\\d.]+)${unit}\\b`).exec(value)?.[1] ?? 0);
  const ms = 1000 * (3600 * count('h') + 60 * count('min') + count('s'));
  return value === 'infinity' ? longestStopMs : Math.min(ms || assumedStopTimeoutMs, longestStopMs);
}
