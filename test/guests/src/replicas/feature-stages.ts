import { doesNotMatch, equal, match, notEqual, ok, rejects } from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, waitLimit } from '@trireme/programs';
import { databaseClaim } from '../database.ts';
import { faultStage, ip, nextCommit } from './fault-stages.ts';
import { type Scene, type Stages, startSleeper, untilMarked, untilPaired, untilRecord } from './scene.ts';

const inWeb = ({ server }: Scene, line: string): Promise<string> => server.kubectl('exec deploy/web -- sh -ec', line);
const readBoth = 'cat /files/note; head -c 4 /raw';
const expectWebData = async (scene: Scene): Promise<void> =>
  equal(await eventually('web answers', () => inWeb(scene, readBoth)), 'file\nraw\n');

export const featureStages: Stages = {
  async 'use a file system and a raw device in a Deployment, and roll it out'(scene) {
    await startSleeper(scene, 'web', [{ name: 'files' }, { name: 'raw', isBlock: true }]);
    equal(await inWeb(scene, 'ls -A /files; stat -c %a /files'), '777\n');
    await inWeb(scene, 'echo file >/files/note; echo raw | dd of=/raw conv=fsync; sync');
    await scene.server.kubectl('rollout restart deploy/web');
    await scene.server.kubectl(`rollout status deploy/web ${waitLimit}`);
    await expectWebData(scene);
  },
  async 'grow both while they are in use'(scene) {
    await scene.server.kubectl('patch pvc files raw -p {"spec":{"resources":{"requests":{"storage":"200Mi"}}}}');
    await scene.server.kubectl(`wait pvc files raw --for=jsonpath={.status.capacity.storage}=200Mi ${waitLimit}`);
    equal(await inWeb(scene, 'blockdev --getsize64 /raw'), `${200 * 2 ** 20}\n`);
    ok(Number(await inWeb(scene, "df -m /files | awk 'END { print $2 }'")) > 150);
  },
  async "rebuild the database's copy on the third node, and fail the Deployment over"(scene) {
    const [web, database] = [await untilPaired(scene, 'files'), await untilPaired(scene)];
    const lost = [database.primary, database.secondary].includes(web.primary) ? web.primary : database.secondary;
    await lost.powerOff();
    await untilMarked(scene, lost);
    match((await scene.server.run('status')).stdout, /data-db-0.*one good copy/);
    await expectWebData(scene);
    await untilPaired(scene);
    await scene.boot(lost);
    await untilRecord(scene, 'the old copy is deleted', ({ retired }) => retired.length === 0 || undefined);
    return scene.writer.expectNoLostRow();
  },
  async 'delete the claims with their copies'({ server, guests }) {
    const volumes = await server.kubectl('get pvc files raw -o jsonpath={..volumeName}');
    await server.kubectl('delete deploy,pvc -l app=web');
    await server.kubectl(`wait pv ${volumes} --for=delete ${waitLimit}`);
    const list = "sudo sh -c 'lvs; losetup; find /var/lib/trireme/agent/nodes/*/replicas -name data.img'";
    for (const guest of guests) doesNotMatch(await guest.type(list), new RegExp(volumes.replace(' ', '|')));
  },
  'keep the port closed to pods': faultStage(async (scene, { primary, secondary, port }) => {
    const knock = (address: string, to: number) =>
      scene.server.kubectl('exec db-0 -- sh -c', `nc -w 2 ${address} ${to} </dev/null 2>&1 || true`);
    match(await knock(secondary.address, 22), /SSH/);
    // Without the filter, a connected DRBD would refuse at once.
    for (const { address } of [primary, secondary]) match(await knock(address, port), /timed out/);
  }),
  "drain the pod's node": faultStage(async (scene, { primary }) => {
    await scene.server.kubectl(`drain ${primary.name} --ignore-daemonsets ${waitLimit}`);
    return nextCommit(scene).finally(() => scene.server.kubectl(`uncordon ${primary.name}`));
  }),
  'shut the other machine down, and refuse to drain the last good copy': faultStage(
    async (scene, { primary, secondary }) => {
      await secondary.shutDown();
      await untilMarked(scene, secondary);
      await rejects(scene.server.kubectl(`drain ${primary.name} --ignore-daemonsets --timeout=5s`), /good copy/);
      await scene.server.kubectl(`uncordon ${primary.name}`);
      await primary.shutDown();
      await scene.boot(primary);
      await scene.writer.untilNextRow();
      await scene.boot(secondary);
    },
  ),
  'write for 70 s without the store': faultStage(async ({ server, writer }) => {
    const container = () => server.kubectl('get pod db-0 -o jsonpath={..containerID}');
    const before = await container();
    await server.stop();
    await sleep(70_000);
    await writer.untilNextRow();
    await server.start();
    await sleep(10_000);
    equal(await container(), before);
  }),
  "cut the pod's machine from the server only": faultStage(async (scene, { primary }) => {
    await ip(`route add blackhole ${primary.address}`);
    await untilMarked(scene, primary);
    await scene.writer.untilNextRow();
    await ip(`route del blackhole ${primary.address}`);
  }),
  'force the copy that returns alone': faultStage(async (scene, { primary, secondary }) => {
    await Promise.all([primary.powerOff(), secondary.powerOff()]);
    await scene.boot(secondary);
    await eventually('the copy is forced', () =>
      scene.server.type(`volume force ${databaseClaim} --node ${secondary.name} --yes`),
    );
    await scene.writer.untilNextRow();
    await scene.boot(primary);
  }),
  async 'move a claim from the class standard, and one of its copies'(scene) {
    await startSleeper(scene, 'web', [{ name: 'plain', storageClass: 'standard' }]);
    await inWeb(scene, 'echo moved >/plain/note');
    await scene.server.type('volume move default/plain --class replicated');
    const { primary, secondary } = await untilPaired(scene, 'plain');
    const third = scene.guests.find((guest) => guest !== primary && guest !== secondary);
    await scene.server.type(`volume move default/plain --to ${third?.name}`);
    notEqual((await untilPaired(scene, 'plain')).secondary, secondary);
    equal(await inWeb(scene, 'cat /plain/note'), 'moved\n');
    await scene.server.kubectl('delete deploy,pvc -l app=web');
  },
};
