import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { nodePaths } from '@trireme/adapter-containerd';
import { type CriRuntime, createCriRuntime } from '@trireme/adapter-cri';
import { describeEnvironment } from '../report/environment.ts';
import { type Report, spreadOf } from '../report/report.ts';
import { startByCri } from './start-by-cri.ts';
import { openPods } from './start-pod.ts';

const clusterName = 'bench-pods';
const image = 'trireme.local/busybox:latest';
const root = join(import.meta.dirname, '../../../..');

export interface PodsBenchOptions {
  /** Number of pods started on each side, one after another. */
  readonly rounds: number;
}

/** Measures the time until a new pod runs, and the time that containerd alone needs for the same sandbox and container. */
export async function benchPods({ rounds }: PodsBenchOptions, say: (line: string) => void): Promise<Report> {
  const environment = describeEnvironment(tmpdir());
  const trireme = (...args: string[]) =>
    promisify(execFile)('./trireme', [...args, '--name', clusterName], {
      cwd: root,
      env: { ...process.env, TRIREME_EGRESS: 'off', TRIREME_DRIVER: 'direct' },
    });
  say('raising a cluster');
  await trireme('up', '--nodes', '1');
  let runtime: CriRuntime | undefined;
  try {
    const pods = openPods((await trireme('kubeconfig')).stdout.trim());
    runtime = createCriRuntime({ socketPath: nodePaths({ cluster: clusterName, node: 'node-1', home: '/' }).socket });
    const running: number[] = [];
    const ready: number[] = [];
    const floor: number[] = [];
    // The first run of each side is a warm-up.
    for (let round = 0; round <= rounds; round++) {
      const pod = await pods.start(`bench-${round}`, image);
      const bare = await startByCri(runtime, `floor-${round}`, image);
      if (round === 0) continue;
      running.push(pod.runningMs);
      ready.push(pod.readyMs);
      floor.push(bare);
      say(`pod ${round} of ${rounds}: running after ${pod.runningMs.toFixed(0)} ms; CRI alone ${bare.toFixed(0)} ms`);
    }
    const peer = spreadOf(floor);
    return {
      benchmark: 'pods',
      date: new Date().toISOString(),
      contenders: { ours: 'trireme', peer: 'containerd alone, by the same CRI calls' },
      environment,
      method: [
        'Three members, one node. One pod at a time, of one container whose image is there.',
        'Ours: from the request that creates it until a watch says so. Peer: sandbox, container and start, one after the other.',
      ],
      rows: [],
      figures: [
        { name: 'create to Running', unit: 'ms', ours: spreadOf(running), peer },
        { name: 'create to Ready', unit: 'ms', ours: spreadOf(ready), peer },
      ],
      demands: [],
      failed: [],
      warnings: [],
    };
  } finally {
    runtime?.close();
    await trireme('down', '--purge', '--grace-period=0');
  }
}
