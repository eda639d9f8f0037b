import { existsSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { isDirectory, pathsIn } from '@trireme/adapter-system';
import { createProgress } from '@trireme/adapter-terminal';
import type { ApiClient } from '@trireme/client';
import { adoptionOf } from '@trireme/rules/nodes';
import { formerPathAnnotation } from '@trireme/rules/volumes';
import { nodes, persistentvolumes } from '@trireme/schema/resources';
import { laterPolicyAnnotation } from '../convert-object.ts';
import { savedPath } from './move-files.ts';
import { askNewCluster, markNode } from './new-cluster.ts';
import { type AdoptionRecord, refusal, removeRecord, writeRecord } from './record.ts';

/** Ends the way back. The old service stays barred, and the old cluster's files stay for a person to delete. */
export async function finalize(record: AdoptionRecord): Promise<void> {
  const { old, phase, nodeName: name } = record;
  if (phase !== 'moved' && phase !== 'finalizing') throw refusal('this machine has not moved. Run ./trireme adopt');
  await askNewCluster(record, async (client) => {
    if (record.from) await finalizeCluster(client, record);
    else if (adoptionOf(await client.resource(nodes).get({ name }))) throw refusal('finalize on the server first');
  });
  for (const script of old.scripts) rmSync(savedPath(script), { force: true });
  removeRecord();
  const { line } = createProgress();
  const stores = new Set([`${old.directories[0]}/storage`, ...record.volumes.map(({ from }) => dirname(from))]);
  const strays = [...stores].flatMap(pathsIn).filter(isDirectory);
  const unused = [...old.directories, ...record.displaced.map(savedPath)].filter(existsSync);
  line(`The move of this machine is final.${record.from ? ' Repeat the command on each other machine.' : ''}`);
  if (strays.length > 0) line(`These directories have not moved, and may have data that you need: ${strays.join(' ')}`);
  if (unused.length > 0)
    line(`Unless a pod names them as a hostPath, you can delete the files of ${old.name}: ${unused.join(' ')}`);
}

async function finalizeCluster(client: ApiClient, record: AdoptionRecord): Promise<void> {
  const adopted = (await client.resource(nodes).listAll()).items.filter(adoptionOf);
  const behind = adopted.filter((node) => adoptionOf(node) !== 'moved').map(({ metadata }) => metadata.name);
  if (behind.length > 0)
    throw refusal(
      `these nodes have not moved: ${behind.join(', ')}. Move them, or delete those that are gone for good`,
    );
  writeRecord({ ...record, phase: 'finalizing' });
  for (const { metadata } of adopted) await markNode(client, metadata.name, null);
  const volumes = client.resource(persistentvolumes);
  for (const { name, annotations } of (await volumes.listAll()).items.map(({ metadata }) => metadata)) {
    const policy = annotations?.[laterPolicyAnnotation];
    const metadata = { annotations: { [laterPolicyAnnotation]: null, [formerPathAnnotation]: null } };
    const body = { metadata, ...(policy && { spec: { persistentVolumeReclaimPolicy: policy } }) };
    if (policy || annotations?.[formerPathAnnotation]) await volumes.patch({ name }, { type: 'merge', body });
  }
}
