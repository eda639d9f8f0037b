import { equal, match } from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { waitLimit } from '@trireme/programs';
import { offerProgram } from '../fill-nas.ts';
import { faultStage } from './fault-stages.ts';
import { type Stages, startSleeper, untilPaired } from './scene.ts';

/** The last stage leaves two nodes. */
export const operationStages: Stages = {
  async 'save a claim, restore it, and undelete it'(scene) {
    const { server, guests, nas } = scene;
    const inPod = (line: string) => server.kubectl('exec deploy/saved -- sh -ec', line);
    const start = () => startSleeper(scene, 'saved', [{ name: 'saved' }]);
    // The server and the nodes need the repository at one path.
    for (const guest of guests) await guest.type('sudo sh -e', `mkdir -p ${dirname(nas)}; ln -sfn /mnt/nas ${nas}`);
    await server.type('backup repository set', join(nas, 'repository'));
    await start();
    await inPod('echo first >/saved/note');
    await server.type('backup save-claim default/saved');
    await inPod('echo second | tee /saved/note /saved/later');
    await server.kubectl('delete deploy/saved --cascade=foreground');
    await server.type('backup restore-claim default/saved');
    await start();
    equal(await inPod('cat /saved/*'), 'first\n');
    const volume = await server.kubectl('get pvc saved -o jsonpath={.spec.volumeName}');
    await server.kubectl('delete deploy,pvc -l app=saved');
    await server.kubectl(`wait pv ${volume} --for=delete ${waitLimit}`);
    await server.type('undelete pvc/saved --yes');
    await start();
    equal(await inPod('cat /saved/*'), 'first\n');
    await server.kubectl('delete deploy,pvc -l app=saved');
  },
  'upgrade without a restart of the database': faultStage(async ({ server, nas }) => {
    const container = () => server.kubectl('get pod db-0 -o jsonpath={..containerID}');
    const before = await container();
    // The server has no systemd to restart it.
    await server.stop();
    offerProgram(nas, 'trireme-new');
    await server.start();
    await server.type('upgrade --allow-downtime --timeout 10m --to', join(nas, 'trireme-new'));
    match(await server.kubectl('get nodes -o jsonpath={..kubeletVersion}'), /^(\S+-new ?){3}$/);
    equal(await container(), before);
  }),
  async "uninstall on the pod's machine"(scene) {
    const { primary } = await untilPaired(scene);
    await primary.type('sudo trireme uninstall --yes');
    equal(
      (await primary.run('grep "^17...: " /proc/drbd; sudo nft list tables; sudo losetup | grep trireme')).stdout,
      '',
    );
    await scene.writer.untilNextRow();
    await untilPaired(scene);
    return scene.writer.expectNoLostRow(primary.address);
  },
};
