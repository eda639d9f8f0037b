import { existsSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { removeTornCniResults } from '@trireme/adapter-containerd';
import { systemctl, unitState } from '@trireme/adapter-installation';
import { mustRun, runCommand, syncDirectory, writeFileDurably } from '@trireme/adapter-system';
import { cidrsOverlap, isCidr, parseCidr, splitRanges } from '@trireme/base';
import type { Node } from '@trireme/schema/types/core/v1';
import { type OldInstallation, oldInstallations } from '../old-installation.ts';
import { displace, putBack } from './move-files.ts';
import { refusal, writeWithDirectory } from './record.ts';

/** The distribution whose unit runs on this machine. */
export function findOldInstallation(node?: Node): OldInstallation {
  const all = oldInstallations(node);
  const exists = (unit: string) => ['/etc', '/lib'].some((top) => existsSync(`${top}/systemd/system/${unit}`));
  const [found, second] = all
    .map((each) => ({ ...each, units: each.units.filter((unit) => exists(unit) && unitState(unit).pid) }))
    .filter(({ units }) => units.length > 0);
  if (found && !second) return { ...found, scripts: found.scripts.filter(existsSync) };
  const names = all.flatMap(({ units }) => units).join(', ');
  throw refusal(`exactly one of these services must run here: ${names}. For a dry run elsewhere, give --from`);
}

const fenceOf = (unit: string): string => `/etc/systemd/system/${unit}.d/trireme-adopt.conf`;

const disarmed = `#!/bin/sh
echo "This machine has moved to Trireme, whose network and volumes this script could delete. See: trireme adopt --help" >&2
exit 1
`;

/** Stops the service for good; its containers run on. Unlike `disable`, the condition also holds against `start` and an installer. */
export function stopOldService({ units, scripts }: OldInstallation): void {
  for (const script of scripts) {
    displace(script);
    writeFileDurably(script, disarmed, 0o755);
  }
  for (const file of units.map(fenceOf))
    writeWithDirectory(
      file,
      `# trireme adopt --undo removes this file.\n[Unit]\nConditionPathExists=!${file}\n`,
      0o755,
    );
  systemctl('daemon-reload');
  systemctl('stop', ...units);
}

export async function startOldService({ units, scripts }: OldInstallation): Promise<void> {
  // After a power cut, these would keep the old pods from starting. The networks are those of flannel and kube-router.
  for (const cniNetwork of ['cbr0', 'mynet']) await removeTornCniResults({ cniNetwork });
  for (const script of scripts) putBack(script);
  for (const file of units.map(fenceOf).filter(existsSync)) {
    rmSync(file);
    syncDirectory(dirname(file));
  }
  systemctl('daemon-reload');
  // An agent of k3s is not started until its server answers.
  systemctl('start', '--no-block', ...units);
}

/** The rules of kube-proxy would go on sending the addresses of Services to pods that are gone. */
export async function removeOldNetwork(podCidr: string): Promise<void> {
  const links = await mustRun('ip', ['-brief', 'link']);
  for (const link of links.match(/^(cni0|flannel[\w.-]*|kube-(bridge|ipvs0|dummy-if))(?=[\s@])/gm) ?? [])
    await mustRun('ip', ['link', 'delete', link]);
  for (const range of splitRanges(podCidr).map(parseCidr)) {
    const family = range.bits === 32 ? '-4' : '-6';
    for (const route of (await mustRun('ip', [family, 'route'])).match(/^\S+(?= via )/gm) ?? [])
      if (isCidr(route) && parseCidr(route).prefix > range.prefix && cidrsOverlap(parseCidr(route), range))
        await mustRun('ip', [family, 'route', 'delete', route]);
  }
  for (const program of ['iptables', 'ip6tables'].flatMap((name) => [`${name}-nft`, `${name}-legacy`])) {
    const { code, stdout } = await runCommand(`${program}-save`, []);
    const stdin = stdout.replaceAll(/^(:|-A |.* -[jg] )(KUBE-|CNI-|FLANNEL-).*\n/gm, '');
    if (code === 0 && stdin !== stdout) await mustRun(`${program}-restore`, [], { stdin });
  }
  const tables = await mustRun('nft', ['list', 'tables']);
  for (const table of tables.match(/^table \w+ (kube-proxy|flannel-ipv[46])$/gm) ?? [])
    await mustRun('nft', [`delete ${table}`]);
}
