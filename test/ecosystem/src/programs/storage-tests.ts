import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '@trireme/programs';
import type { Cluster } from '../cluster.ts';
import type { Image } from '../image.ts';
import { outputOf } from '../output-of.ts';
import { debianPackages } from '../sources/debian.ts';
import { hostPathDeployment, startWithHostPathDriver } from '../storage/host-path-driver.ts';
import type { Program, Trial } from '../trial.ts';

const logs = join(import.meta.dirname, '../../../../dist/ecosystem');

/** The tests mostly wait, so several processes share them. */
const processes = 8;

/** Tests that stop the kubelet by SSH, or enter the namespaces of the first process: with `up`, that is this machine's. */
const needsMachine = /\[Disruptive\]|should not mount \/ map unused volumes/;

/** This test needs the images of two more programs, hello-populator and volume-data-source-validator. */
const needsImages = /with any volume data source/;

/** Upstream's tests for storage drivers, with csi-driver-host-path. */
export const storageTests: Program = {
  name: 'storage-tests',
  version: '1.37.3',
  async run(trial) {
    const [program, agnhost] = [trial.given('kubernetes/e2e.test'), trial.given('kubernetes/agnhost')];
    const driver = `--storage.testdriver=${trial.given(`${hostPathDeployment}/test-driver.yaml`)}`;
    const images = await testImages(program, agnhost);
    const cluster = await startWithHostPathDriver(trial, 1);
    await cluster.load(...images);
    const runTests = await runner(trial, cluster, program, driver);
    const all = (await runTests(['--ginkgo.dry-run', '--ginkgo.focus=External.Storage'])).map(({ name }) => name);
    const chosen = all.filter((name) => !needsMachine.test(name) && !needsImages.test(name));
    const runNamed = async (names: readonly string[]) =>
      names.length === 0
        ? []
        : await runTests(names.map((name) => `--ginkgo.focus=${name.replace(/[^\w ]/g, '\\$&')}$`));
    const [serial, others] = [chosen.filter(isSerial), chosen.filter((name) => !isSerial(name))];
    trial.log(`running ${chosen.length} of ${all.length} tests; their output is in ${logs}`);
    const shares = Array.from({ length: processes }, (_, at) => others.filter((_, index) => index % processes === at));
    const results = [...(await Promise.all(shares.map(runNamed))).flat(), ...(await runNamed(serial))];
    const count = (state: string): number => results.filter((result) => result.state === state).length;
    const [passed, skipped] = [count('passed'), count('skipped')];
    const failed = results.filter(({ state }) => state !== 'passed' && state !== 'skipped');
    trial.log(`${passed} passed, ${failed.length} failed, ${skipped} skipped, ${all.length - chosen.length} left out`);
    await trial.check('each test passes, or skips itself', async () => {
      assert.deepEqual(failed, []);
      assert.equal(passed + skipped, chosen.length);
      assert.ok(passed > 0);
    });
  },
};

const isSerial = (name: string): boolean => name.includes('[Serial]');

interface SpecReport {
  readonly ContainerHierarchyTexts: readonly string[] | null;
  readonly LeafNodeType: string;
  readonly LeafNodeText: string;
  readonly State: string;
  readonly Failure?: { readonly Message: string };
}

/** Returns a function that runs e2e.test with more flags, and resolves to the tests in focus and to failed set-ups. */
async function runner(trial: Trial, cluster: Cluster, program: string, driver: string) {
  const flags = [
    driver,
    `--kubeconfig=${cluster.kubeconfig}`,
    `--kubectl-path=${(await cluster.trireme('kubectl --which')).trim()}`,
    ...[
      '--provider=skeleton',
      '--disable-log-dump',
      '--ginkgo.no-color',
      '--ginkgo.silence-skips',
      '--ginkgo.timeout=2h',
    ],
  ];
  mkdirSync(logs, { recursive: true });
  let runs = 0;
  return async (more: readonly string[]) => {
    const report = join(trial.directory, `report-${++runs}.json`);
    const args = [...flags, `--ginkgo.json-report=${report}`, ...more];
    const log = join(logs, `storage-tests-${runs}.log`);
    const { code } = await run('sh', ['-c', 'exec "$@" >"$0" 2>&1', log, program, ...args], {
      cwd: trial.directory,
      timeoutMs: 7_500_000,
    });
    assert.ok(code === 0 || code === 1, `e2e.test ended with ${code}: see ${log}`);
    const suites = JSON.parse(readFileSync(report, 'utf8')) as readonly { SpecReports: readonly SpecReport[] }[];
    return suites
      .flatMap(({ SpecReports }) => SpecReports)
      .filter(
        ({ LeafNodeType, State, Failure }) => Failure !== undefined || (LeafNodeType === 'It' && State === 'passed'),
      )
      .map(({ ContainerHierarchyTexts, LeafNodeText, State, Failure }) => ({
        name: [...(ContainerHierarchyTexts ?? []), LeafNodeText].filter(Boolean).join(' '),
        state: State,
        message: Failure?.Message.slice(0, 500),
      }));
  };
}

/** Stand-ins for the suite's images. Storage tests use only their shells and agnhost. */
async function testImages(program: string, agnhost: string): Promise<readonly Image[]> {
  const listed = (await outputOf(program, ['--list-images'])).split('\n');
  const named = (name: string) => listed.filter((image) => image.includes(`/${name}:`));
  const base = await debianPackages({ suite: 'trixie', packages: ['coreutils', 'dash'], dependencies: true });
  // No test can enter the namespaces of this machine.
  const shell = { shell: true, texts: { '/bin/nsenter': '#!/bin/sh\necho no nsenter here >&2; exit 1\n' } };
  return [
    ...[...named('busybox'), ...named('nginx')].map((name) => ({ name, ...shell, command: ['sh'] })),
    ...named('pause').map((name) => ({ name, ...shell, command: ['sleep', '86400'] })),
    // For the direct I/O of its dd.
    ...named('glibc-dns-testing').map((name) => ({ name, ...shell, base, command: ['sh'] })),
    ...named('agnhost').map((name) => ({
      name,
      ...shell,
      programs: { '/agnhost': agnhost },
      entrypoint: ['/agnhost'],
      command: ['pause'],
    })),
  ];
}
