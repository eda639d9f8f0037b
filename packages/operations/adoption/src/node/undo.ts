import { defaultConfigFile, forgetData, writeConfig } from '@trireme/adapter-installation';
import { createSystemTime } from '@trireme/adapter-system';
import { createProgress } from '@trireme/adapter-terminal';
import { readNodeIdentity } from '@trireme/agent';
import { messageOf } from '@trireme/base';
import type { FlagReader } from '@trireme/machine';
import { stopInstallation } from '@trireme/machine/uninstall';
import { adoptionOf } from '@trireme/rules/nodes';
import { nodes } from '@trireme/schema/resources';
import { objectsOf } from '@trireme/what-if';
import { changesBetween, digestsOf, mayRunTrireme } from '../changes.ts';
import { readOnce } from '../host/read-cluster.ts';
import { placeOf, putBack, returnVolume, setAside } from './move-files.ts';
import { askNewCluster, markNode } from './new-cluster.ts';
import { pathsOf } from './old-runtime.ts';
import { startOldService } from './old-service.ts';
import { type AdoptionRecord, refusal, removeRecord, runSteps } from './record.ts';
import { until } from './until.ts';

export interface UndoCheck {
  /** The objects that the old cluster does not have as they are now. Only the server knows them. */
  readonly changes: readonly string[];
  /** Why the way back may be unsafe. A person who knows better can overrule it. */
  readonly doubt?: string | undefined;
}

const hasJoined = (record: AdoptionRecord): boolean => readNodeIdentity(pathsOf(record).root) !== undefined;

/** Changes nothing. Throws if there is no way back. */
export async function checkUndo(record: AdoptionRecord): Promise<UndoCheck> {
  const noWay = refusal('the move was finalized, so there is no way back. Finish here with ./trireme adopt --finalize');
  if (record.phase === 'finalizing') throw noWay;
  if (record.phase === 'undoing') return { changes: [] };
  for (const volume of record.volumes) placeOf(volume);
  if (!hasJoined(record)) return { changes: [] };
  return askNewCluster(record, async (client, transport): Promise<UndoCheck> => {
    if (!record.from) {
      if (adoptionOf(await client.resource(nodes).get({ name: record.nodeName })) === undefined) throw noWay;
      return { changes: [] };
    }
    const now = await readOnce({ transport, time: createSystemTime() });
    const names = objectsOf(now, nodes)
      .filter(mayRunTrireme)
      .flatMap(({ metadata: { name } }) => (name === record.nodeName ? [] : name));
    const doubt = `Trireme may still run pods on ${names.join(', ')}, and ${record.old.name} would start them a second time. First run ./trireme adopt --undo there`;
    return { changes: changesBetween(record.digests ?? {}, digestsOf(now)), ...(names.length > 0 && { doubt }) };
  }).catch((error: unknown) => {
    if (error === noWay) throw error;
    return { changes: [], doubt: `the state of the other machines is unknown (${messageOf(error)})` };
  });
}

/** Goes back from any step of the move, and deletes nothing. An old kubelet starts no pod before its server, which goes last. */
export async function undo(flags: FlagReader, record: AdoptionRecord): Promise<void> {
  const { old, from, nodeName } = record;
  const { line } = createProgress();
  const stop = async (): Promise<void> => {
    await stopInstallation(flags);
    if (from || !hasJoined(record)) return;
    await askNewCluster(record, (client) => until(30_000, () => markNode(client, nodeName, 'returned'))).catch(
      (error) => line(`  The server could not be told, and will need --force: ${messageOf(error)}`),
    );
  };
  const returnFiles = (): void => {
    for (const volume of record.volumes) returnVolume(volume);
    for (const directory of record.displaced) putBack(directory);
  };
  const keepData = (): void => {
    for (const kept of [record.serverDir, record.agentDir].flatMap((each) => setAside(each) ?? []))
      line(`  Kept: ${kept}`);
    for (const part of ['server', 'agent'] as const) forgetData(part);
    writeConfig({ file: defaultConfigFile, entries: record.configBefore });
  };
  await runSteps({ ...record, phase: 'undoing' }, [
    ['stop Trireme', stop],
    ['give back the volumes', returnFiles],
    ["set Trireme's data aside", keepData],
    [`start ${old.name}`, () => startOldService(old)],
  ]);
  removeRecord();
  line(`\nThis machine runs ${old.name} again.${from ? '' : ' Its pods start when the server has gone back too.'}`);
}
