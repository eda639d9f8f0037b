import { deepEqual } from 'node:assert/strict';
import { consoleBlocks } from '@trireme/machines';
import { accidentStages } from './accident-stages.ts';
import { offerProgram } from './fill-nas.ts';
import { rebootStages } from './reboot-stages.ts';
import { faultStages } from './replicas/fault-stages.ts';
import { featureStages } from './replicas/feature-stages.ts';
import { operationStages } from './replicas/operation-stages.ts';
import { replicaStages } from './replicas/scene.ts';
import { speedStages } from './replicas/speed-stages.ts';
import { type Rig, readGuide, type Stage } from './rig.ts';

/** Each scenario gets new guests. Its stages build on each other, so it ends at the first failure. */
export const scenarios: ReadonlyMap<string, (rig: Rig) => readonly Stage[]> = new Map([
  ['database', (rig: Rig) => [bootStage(rig), ...accidentStages(rig)]],
  ['guide', (rig: Rig) => [bootStage(rig), ...guideStages(rig)]],
  ['reboot', rebootStages],
  [
    'replicas',
    (rig: Rig) => [bootStage(rig), ...replicaStages(rig, { ...featureStages, ...speedStages, ...operationStages })],
  ],
  ['replica-faults', (rig: Rig) => [bootStage(rig), ...replicaStages(rig, faultStages())]],
]);

function bootStage({ router, boot, guests }: Rig): Stage {
  return {
    name: 'boot three guests',
    async run() {
      router.switchOn();
      await boot(...guests);
    },
  };
}

/** One stage for each section of the guide, with this checkout. */
function guideStages(rig: Rig): readonly Stage[] {
  const guide = readGuide();
  offerProgram(rig.nas, 'trireme-first');
  const sections = [...guide.matchAll(/^## (.*)$/gm)].map(([, heading = '']) => ({
    name: heading.toLowerCase(),
    async run() {
      await rig.follow(consoleBlocks(guide, heading).flat());
    },
  }));
  const nothingIsLeft = async (): Promise<void> => {
    const files = '/opt/trireme /var/lib/trireme /etc/trireme /etc/systemd/system/trireme*';
    // Debian's own containerd stays. The brackets keep the pattern from matching this command.
    const list = `ls -d ${files}; sudo nft list tables; pgrep -af '/tri[r]eme/|shim-ru[n]c'`;
    for (const guest of rig.guests) deepEqual([guest.name, (await guest.run(list)).stdout], [guest.name, '']);
  };
  return [...sections, { name: 'nothing is left', run: nothingIsLeft }];
}
