import { withCommandName } from '@trireme/adapter-terminal';
import { type BeginRotationRequest, type RotationStatus, rotationPath } from '@trireme/membership';
import { askCluster } from '@trireme/target';
import type { ClusterOptions } from '../options/index.ts';

export interface RotateOptions extends ClusterOptions {
  /** In milliseconds. */
  readonly overlap: number;
}

export async function beginRotation(
  subject: BeginRotationRequest['subject'],
  { overlap, ...options }: RotateOptions,
): Promise<void> {
  const body: BeginRotationRequest = { subject, overlapMs: overlap };
  await askCluster(options.target(), { what: 'rotate keys', method: 'POST', path: rotationPath, body });
  const note =
    subject === 'authorities' ? 'Renew the certificates that you gave to users before the former CA expires.\n' : '';
  process.stdout.write(withCommandName(`The cluster replaces its keys now. See ./trireme certificate status\n${note}`));
}

export async function printRotation(options: ClusterOptions): Promise<void> {
  const cluster = options.target();
  const request = { what: 'read the state of the keys', method: 'GET', path: rotationPath } as const;
  process.stdout.write(renderRotation(await askCluster<RotationStatus>(cluster, request)));
}

const subjects = { authorities: 'the CAs', 'service-account-key': 'the key of service accounts' } as const;

function renderRotation({ authorityEndsMs, rotation, secondRotation }: RotationStatus): string {
  const validity = `The CA is valid until ${new Date(authorityEndsMs).toISOString()}.\n`;
  if (!rotation) return `${validity}No rotation is under way.\n`;
  return `${validity}${describeRotation(rotation)}${secondRotation ? describeRotation(secondRotation) : ''}`;
}

function describeRotation(rotation: NonNullable<RotationStatus['rotation']>): string {
  const state =
    rotation.phase === 'trust'
      ? 'step 1 of 2, all members learn the new keys'
      : 'step 2 of 2, the new keys sign, and the former ones are still valid';
  const wait = rotation.waitsFor ? `Waiting for ${rotation.waitsFor}.\n` : '';
  return `Rotation of ${subjects[rotation.subject]}: ${state}.\n${wait}`;
}
