import assert from 'node:assert/strict';
import { hostPathNode, hostPathVersion, startWithHostPathDriver } from '../storage/host-path-driver.ts';
import { checkVolumes, deleteVolumes, inPod, runPod } from '../storage/volume-checks.ts';
import type { Program } from '../trial.ts';

export const csiHostPath: Program = {
  name: 'csi-host-path',
  version: hostPathVersion,
  async run(trial) {
    const storageClass = trial.given('csi-driver-host-path/examples/csi-storageclass.yaml');
    const cluster = await startWithHostPathDriver(trial, 2);
    await cluster.kubectl(['apply', '-f', storageClass]);
    await checkVolumes(trial, cluster, { storageClassName: 'csi-hostpath-sc' }, 'csi-hostpath-snapclass');
    await trial.check("pods run on the driver's node, where their volumes are attached", async () => {
      const node = await hostPathNode(cluster);
      const nodesOf = (target: string) => cluster.kubectl(`get ${target} -o jsonpath={.items[*].spec.nodeName}`);
      assert.equal(await nodesOf('pods first restored clone'), `${node} ${node} ${node}`);
      assert.equal(await nodesOf('volumeattachments'), `${node} ${node} ${node}`);
    });
    await trial.check('volumes stay usable when the driver starts again', async () => {
      await cluster.kubectl('delete pod csi-hostpathplugin-0');
      await runPod(cluster, 'later', 'first');
      for (const pod of ['first', 'later']) assert.equal(await inPod(cluster, pod, 'cat /data/file'), 'after');
    });
    await trial.check('deleted claims and snapshots leave no data', async () => {
      await deleteVolumes(cluster, ['first', 'later', 'restored', 'clone']);
      assert.equal(await cluster.kubectl('exec csi-hostpathplugin-0 -c hostpath -- ls /csi-data-dir'), 'state.json\n');
    });
  },
};
