import { Archive, Cpu, ShieldCheck } from 'lucide';
import {
  backupHealth,
  type ClusterStatus,
  certificatesOf,
  expiryHealth,
  memberHealth,
} from '../model/control-plane.ts';
import { bytesText, dateText, momentText, spanText } from '../model/format.ts';
import { Card } from '../parts/card.tsx';
import { Command } from '../parts/command.tsx';
import { Failure, Loading } from '../parts/empty.tsx';
import { Icon } from '../parts/icon.tsx';
import { Status } from '../parts/status.tsx';
import { historyStatus, nowMs } from '../state/cluster.ts';
import { atMs } from '../state/location.ts';
import type { Loaded } from '../state/use-load.ts';
import { BackupLists, useBackupFiles } from './backups.tsx';

function Members({ members }: Pick<ClusterStatus, 'members'>) {
  return (
    <Card title="Members">
      <ul class="lines members">
        {members.map((member) => {
          const { name, address, version, dataBytes, health, problem } = member;
          const facts = [
            address,
            version,
            dataBytes !== undefined && `${bytesText(dataBytes)} of data`,
            health?.disk && `${bytesText(health.disk.freeBytes)} free`,
            health?.fsyncMs !== undefined && `sync ${health.fsyncMs.toFixed(1)} ms`,
            problem,
          ];
          return (
            <li key={name}>
              <span class="object-link slot">
                <Icon of={Cpu} />
                <span class="clip">{name}</span>
              </span>
              <span class="slot">
                <Status health={memberHealth(member)} />
              </span>
              <span class="muted grow">{facts.filter(Boolean).join(' · ')}</span>
            </li>
          );
        })}
      </ul>
    </Card>
  );
}

function Backups({ status, savedMs }: { readonly status: ClusterStatus; readonly savedMs: number | undefined }) {
  const backup = status.members.flatMap(({ health }) => health?.backup ?? []).sort((a, b) => b.lastMs - a.lastMs)[0];
  const history = historyStatus.value;
  const facts = [
    ['Schedule', backup && (backup.intervalMs > 0 ? `every ${spanText(backup.intervalMs)}` : 'off')],
    [
      'Copy in a repository',
      backup && (backup.lastCopyMs ? `${spanText(nowMs.value - backup.lastCopyMs)} ago` : 'none'),
    ],
    ['History since', history && momentText(Date.parse(history.oldest), nowMs.value)],
    ['Size of the history', history && `${bytesText(history.bytes)} of ${bytesText(history.maxBytes)}`],
  ];
  return (
    <Card title="Backups and history">
      <ul class="lines">
        <li>
          <span class="object-link grow">
            <Icon of={Archive} />
            Last backup
          </span>
          <Status health={backupHealth(status, nowMs.value, savedMs) ?? { level: 'idle', word: 'Not measured' }} />
        </li>
        {facts.map(
          ([name, text]) =>
            text && (
              <li key={name}>
                <span class="muted grow">{name}</span>
                {text}
              </li>
            ),
        )}
      </ul>
    </Card>
  );
}

/** Members, backups and certificates, as `trireme status` reports them. */
export function ControlPlane({ status: { value: status, error } }: { readonly status: Loaded<ClusterStatus> }) {
  const files = useBackupFiles();
  if (!status) return error ? <Failure error={error} /> : <Loading />;
  const certificates = certificatesOf(status);
  return (
    <div class="page">
      <h1>Control plane</h1>
      {atMs.value !== undefined && (
        <p class="notice waiting">This page shows the present: members, backups and certificates have no history.</p>
      )}
      <div class="stack close">
        {status.findings.map(({ level, message }) => (
          <p key={message} class={`notice ${level === 'error' ? 'failing' : level === 'warning' ? 'waiting' : ''}`}>
            {message}
          </p>
        ))}
      </div>
      <Members members={status.members} />
      <BackupLists files={files} />
      <div class="columns">
        <Card title="Certificates">
          <ul class="lines">
            {certificates.length === 0 && <li class="muted">Not measured</li>}
            {certificates.slice(0, 40).map((each) => (
              <li key={`${each.holder} ${each.name}`}>
                <span class="object-link grow">
                  <Icon of={ShieldCheck} />
                  <span class="clip">{each.name}</span>
                  <span class="faint">{each.holder}</span>
                </span>
                <span class="muted roomy-only">{dateText(each.atMs)}</span>
                <span class="slot expiry">
                  <Status health={expiryHealth(each, nowMs.value)} />
                </span>
              </li>
            ))}
          </ul>
        </Card>
        <div class="stack">
          <Backups status={status} savedMs={files.value?.backups[0]?.takenAtMs} />
          <Command text="trireme status" />
        </div>
      </div>
    </div>
  );
}
