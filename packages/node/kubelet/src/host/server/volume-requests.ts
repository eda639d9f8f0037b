import { dnsSubdomainErrors } from '@trireme/api-machinery';
import { hasCode, messageOf } from '@trireme/base';
import type { HttpRequest, HttpResponse, NodeFiles } from '@trireme/ports';
import { persistentVolumesDirectory } from '../../pod-paths.ts';
import type { PodSettings } from '../../sandbox/sandbox-config.ts';
import type { ClaimLimits } from '../volumes/claim-limits.ts';
import { markerPathOf } from '../volumes/identity/volume-disk.ts';
import type { VolumeKeeper } from '../volumes/identity/volume-keeper.ts';
import { HttpRefusal, isTrue, jsonAnswer } from './http-answers.ts';

export interface VolumeRequestDeps {
  readonly files: NodeFiles;
  readonly settings: PodSettings;
  readonly limits: Pick<ClaimLimits, 'release'>;
  readonly keeper?: Pick<VolumeKeeper, 'accept'> | undefined;
}

const success = { apiVersion: 'v1', kind: 'Status', metadata: {}, status: 'Success' };

/** Handles POST /removeVolume/{name}, by which the built-in provisioner deletes the data of a volume. */
export async function removeVolume(
  { files, settings, limits }: VolumeRequestDeps,
  segments: readonly string[],
  request: HttpRequest,
): Promise<HttpResponse> {
  const path = `${persistentVolumesDirectory(settings)}/${volumeNameIn(segments, request)}`;
  await limits.release(path);
  await files.remove(path);
  await files.remove(markerPathOf(path));
  return jsonAnswer(success);
}

/** Handles POST /acceptVolume/{name}?empty=, which `trireme volume accept` sends. */
export async function acceptVolume(
  { keeper }: VolumeRequestDeps,
  segments: readonly string[],
  query: URLSearchParams,
  request: HttpRequest,
): Promise<HttpResponse> {
  const name = volumeNameIn(segments, request);
  if (!keeper) throw new HttpRefusal(409, 'the node is simulated, and its volumes have no data');
  await keeper.accept(name, { isEmpty: isTrue(query, 'empty') }).catch((error: unknown) => {
    throw hasCode(error, 'refused') ? new HttpRefusal(409, messageOf(error)) : error;
  });
  return jsonAnswer(success);
}

function volumeNameIn([name = '', ...more]: readonly string[], { method }: HttpRequest): string {
  if (method !== 'POST') throw new HttpRefusal(405, 'use POST');
  if (more.length > 0 || dnsSubdomainErrors(name).length > 0)
    throw new HttpRefusal(400, `invalid volume name "${name}"`);
  return name;
}
