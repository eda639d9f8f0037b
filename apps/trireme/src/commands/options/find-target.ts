import { escapeControls } from '@trireme/base';
import { devClusters } from '@trireme/dev-cluster';
import {
  chooseTarget,
  describeChoice,
  otherTargets,
  readSources,
  type Target,
  type TargetRequest,
} from '@trireme/target';

// A module of its own, so that servers and agents do not load this code.

export function findTarget(request: TargetRequest): Target {
  const choice = chooseTarget(request, readSources(request, devClusters));
  const line = describeChoice(choice, request.effect);
  if (line) process.stderr.write(`${escapeControls(line)}\n`);
  return choice.target;
}

export function findOtherTargets(request: TargetRequest, chosen: Target): readonly Target[] {
  return otherTargets(request, devClusters, chosen);
}
