import type { ClusterFacts, Finding, Judgement } from '../cluster-status.ts';
import { checkAcme } from './acme.ts';
import { checkAddresses, checkMoves } from './addresses.ts';
import { checkBackups } from './backups.ts';
import { checkClaims } from './claims.ts';
import type { Check } from './finding.ts';
import { checkIdentities } from './identities.ts';
import { checkMajority } from './majority.ts';
import { checkKeeper, checkMembers, checkNodes, checkProcesses, checkVersions } from './parts.ts';
import { checkReplicated, checkStrayCopies } from './replicated.ts';
import { checkAlarms, checkDiskSpeed, checkFreeSpace, checkPause, checkRepairs } from './storage.ts';
import { checkCertificates, checkClocks } from './times.ts';
import { checkLostClaims, checkMovingClaims, checkStrayVolumes, checkVolumes } from './volumes.ts';

const checks: readonly Check[] = [
  checkMajority,
  checkAlarms,
  checkRepairs,
  checkPause,
  checkIdentities,
  checkMembers,
  checkNodes,
  checkAddresses,
  checkMoves,
  checkKeeper,
  checkProcesses,
  checkFreeSpace,
  checkDiskSpeed,
  checkClocks,
  checkCertificates,
  checkAcme,
  checkVolumes,
  checkLostClaims,
  checkMovingClaims,
  checkStrayVolumes,
  checkReplicated,
  checkStrayCopies,
  checkBackups,
  checkClaims,
  checkVersions,
];

const levels: readonly Finding['level'][] = ['error', 'warning', 'unmeasured', 'note'];

/** Judges a cluster by its facts alone. The worst findings come first. */
export function judge(facts: ClusterFacts, nowMs: number): Judgement {
  const findings = checks
    .flatMap((check) => check(facts, nowMs))
    .toSorted((a, b) => levels.indexOf(a.level) - levels.indexOf(b.level));
  // The cluster works without the data of a claim.
  if (findings.some(({ level, topic }) => level === 'error' && topic !== 'claim'))
    return { findings, verdict: 'failed' };
  const verdicts = { error: 'at-risk', warning: 'at-risk', unmeasured: 'partly-measured', note: 'healthy' } as const;
  return { findings, verdict: verdicts[findings[0]?.level ?? 'note'] };
}
