import { existsSync, rmSync } from 'node:fs';
import { setupLine, withChanges } from '@trireme/adapter-installation';
import { createProgress } from '@trireme/adapter-terminal';
import { withAnnotations } from '@trireme/api-machinery';
import { dayMs } from '@trireme/base';
import type { FlagReader, SetupRequest } from '@trireme/machine';
import { createToken, installProgram, planMachine, prepareHost, runSetup } from '@trireme/machine/setup';
import { adoptedObjectsFile } from '@trireme/membership/node';
import { adoptionAnnotation, adoptionOf, isNodeReady } from '@trireme/rules/nodes';
import { formatJson } from '@trireme/schema';
import { nodes } from '@trireme/schema/resources';
import { serverOf, serverTarget } from '@trireme/target';
import { mapObjects } from '@trireme/what-if';
import { digestsOf } from '../changes.ts';
import { flagsOf, nodeFlags } from '../derive-flags.ts';
import { displace, takeVolume } from './move-files.ts';
import { askNewCluster, markNode } from './new-cluster.ts';
import { takeOverKeys } from './old-keys.ts';
import { copyImages, stopOldApiServer, stopOldPods } from './old-runtime.ts';
import { removeOldNetwork, startOldService, stopOldService } from './old-service.ts';
import {
  type AdoptionRecord,
  readRecord,
  refusal,
  runSteps,
  type Step,
  writeRecord,
  writeWithDirectory,
} from './record.ts';
import { askForShare, planVolumes, readOldCluster, surveyMachine } from './survey.ts';
import { until } from './until.ts';

/** Moves this machine, or continues its move. `from`: the old kubeconfig, if the server begins. */
export async function moveIn(flags: FlagReader, request: SetupRequest, from: string | undefined): Promise<void> {
  const earlier = readRecord();
  if (earlier?.phase === 'undoing')
    throw refusal('this machine is on its way back. Finish that: ./trireme adopt --undo');
  if (earlier && earlier.phase !== 'moving') return printNextSteps(earlier);
  const record = earlier ? withRequest(earlier, request) : await surveyMachine(flags, request, from);
  const { given, token } = record;
  const setup = { ...request, given, token, isFromFile: true, allowsOtherRelease: true, isAdoption: true };
  const { config } = planMachine(flags, setup);
  const server = record.from ? flags.optionsOf('server', config) : undefined;
  const progress = createProgress();
  // The old cluster still has the ports and the routes.
  if (!earlier) await prepareHost(progress, server, flags.optionsOf('agent', config), setup, ['ports', 'ranges']);
  if (!earlier) await installProgram(progress);
  try {
    const stopped = await runSteps(record, stepsOf(record, server?.clusterName, request.timeoutMs));
    await runSetup(flags, setup);
    rmSync(adoptedObjectsFile(record.serverDir), { force: true });
    await until(request.timeoutMs, () => releaseNode(stopped));
    writeRecord({ ...stopped, phase: 'moved', token: undefined, pods: [] });
  } catch (error) {
    progress.line('The move is not complete. To continue: ./trireme adopt. To go back: ./trireme adopt --undo');
    throw error;
  }
  await printNextSteps(record);
}

/** A repeated command can correct a flag, or bring a new token. The steps so far depend on the directories and the name. */
function withRequest(record: AdoptionRecord, { given, token = record.token }: SetupRequest): AdoptionRecord {
  const isFixed = (key: string): boolean => ['data-dir', 'node-name', 'node-paths'].includes(key);
  const changed = given.find(
    ({ key, value }) => isFixed(key) && !record.given.some((each) => each.key === key && each.value === value),
  );
  if (changed) throw refusal(`--${changed.key} cannot change during the move. First run ./trireme adopt --undo`);
  return { ...record, token, given: withChanges(record.given, given) };
}

function stepsOf({ old, from }: AdoptionRecord, clusterName = '', timeoutMs = 0): readonly Step[] {
  const report: Step = ['tell the server', (record) => askForShare(record, true)];
  const keys: Step = ['take over the keys', (record) => takeOverKeys(record, clusterName)];
  return [
    ['copy the images', copyImages],
    ...(from ? [keys] : []),
    [`stop ${old.name}`, (record) => (from ? stopOldServer(record, from, timeoutMs) : stopOldService(old))],
    ['stop its pods', stopOldPods],
    ['remove its network', ({ podCidr }) => removeOldNetwork(podCidr)],
    [
      'take over the volumes',
      ({ volumes, displaced }) => {
        for (const volume of volumes) takeVolume(volume);
        for (const directory of displaced) displace(directory);
      },
    ],
    ...(from ? [] : [report]),
  ];
}

/** Reading and stopping are one step: after an interruption between them, the old cluster may have run on for days. */
async function stopOldServer(record: AdoptionRecord, from: string, timeoutMs: number): Promise<void> {
  await startOldService(record.old);
  const { plan, ...share } = await until(timeoutMs, () => readOldCluster(from, record.given));
  const volumes = await planVolumes(share, record.agentDir);
  const { resources } = mapObjects(plan.objects, (each) =>
    each === share.node ? withAnnotations(each, { [adoptionAnnotation]: 'stopped' }) : each,
  );
  // Room on the disk is proved before anything stops.
  writeWithDirectory(adoptedObjectsFile(record.serverDir), formatJson(resources), 0o700);
  stopOldService(record.old);
  await stopOldApiServer(record);
  writeRecord({ ...record, volumes, pods: share.pods, digests: digestsOf(plan.objects) });
}

/** Ends the protection from eviction. Throws while the node still has the taints from its time without a kubelet. */
function releaseNode(record: AdoptionRecord): Promise<void> {
  const name = record.nodeName;
  return askNewCluster(record, async (client) => {
    const node = await client.resource(nodes).get({ name });
    if (!isNodeReady(node) || node.spec?.taints?.some(({ key }) => /\/(unreachable|not-ready)$/.test(key)))
      throw refusal(`the node ${name} is not Ready. See ./trireme why node/${name}`);
    await markNode(client, name, 'moved');
  });
}

/** The line for the other machines is the only text on standard output. */
async function printNextSteps(record: AdoptionRecord): Promise<void> {
  const { line } = createProgress();
  line(`\nThis machine has moved. ./trireme adopt --undo returns to ${record.old.name}, until --finalize.`);
  const { registries } = record.old;
  if (registries && existsSync(registries))
    line(`Its mirrors and logins have not moved. On the server, run: ./trireme registries set ${registries}`);
  if (!record.from) return;
  await askNewCluster(record, async (client, transport) => {
    const waiting = (await client.resource(nodes).listAll()).items.filter((node) =>
      /waiting|stopped/.test(adoptionOf(node) ?? ''),
    );
    if (waiting.length === 0) return;
    const token = await createToken(transport, { role: 'agent', ttlMs: dayMs });
    const shared = Object.entries(flagsOf(record.given)).filter(([key]) => nodeFlags.includes(key));
    const { host } = new URL(serverOf(serverTarget(record.serverDir)));
    line(`Now run this line on ${waiting.map(({ metadata }) => metadata.name).join(', ')}:\n`);
    console.log([setupLine(token, host, '/', 'adopt'), ...shared.map(([key, value]) => `--${key} ${value}`)].join(' '));
  });
}
