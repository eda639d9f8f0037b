import { join } from 'node:path';
import { writeFileAtomically } from '@trireme/adapter-system';
import { type ClusterSecrets, type JoinRole, joinToken, signToken } from '@trireme/membership';
import type { Home } from '../home.ts';

/** Long enough for a machine that starts slowly. */
const lifeMs = 3_600_000;

/** Files with the join tokens for the cluster's own processes on this machine, by role. */
export type TokenFiles = Readonly<Record<JoinRole, string>>;

/**
 * Writes new tokens for processes that start now. They are signed with the CA's key, because no member may run yet that
 * could create them.
 */
export function writeMachineTokens(home: Home, { ca }: Pick<ClusterSecrets, 'ca'>, nowMs: number): TokenFiles {
  const write = (role: JoinRole): string => {
    const file = join(home.run, `${role}.token`);
    const secret = signToken(ca, role, nowMs + lifeMs);
    writeFileAtomically(file, `${joinToken(ca.certificatePem, role, secret)}\n`, 0o600);
    return file;
  };
  return { server: write('server'), agent: write('agent') };
}
