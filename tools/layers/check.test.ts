import { describe, expect, it } from 'vitest';
import { check, importsOf, type Layer, type WorkspacePackage } from './check.ts';

const packageOf = (
  packageName: string,
  layer: Layer,
  scope: string,
  more: Partial<WorkspacePackage> = {},
): WorkspacePackage => ({
  packageName,
  layer,
  scope,
  group: 'api',
  entryPoints: new Map(),
  directories: [],
  dependencies: new Set([
    '@trireme/base',
    '@trireme/store',
    '@trireme/adapter-disk',
    '@trireme/client',
    '@trireme/kubelet',
    '@trireme/dev-cluster',
    'left-pad',
    'yaml',
  ]),
  ...more,
});
const packages = new Map(
  [
    packageOf('@trireme/base', 'base', 'shared'),
    packageOf('@trireme/store', 'host', 'store'),
    packageOf('@trireme/client', 'host', 'api'),
    packageOf('@trireme/kubelet', 'core', 'cluster', {
      group: 'node',
      directories: [['src/host', 'host']],
      entryPoints: new Map([['./host', './src/host/index.ts']]),
    }),
    packageOf('@trireme/adapter-disk', 'adapter', 'shared'),
    packageOf('@trireme/dev-cluster', 'adapter', 'composition'),
  ].map((each) => [each.packageName, each]),
);
const rulesOf = (from: WorkspacePackage, text: string, path = 'src/a.ts'): string[] =>
  check({ owner: from, path, text }, packages).map((violation) => violation.rule);

describe('layers', () => {
  const core = packageOf('@trireme/x', 'core', 'cluster');
  const host = packageOf('@trireme/y', 'host', 'cluster');

  it.each([
    [
      'an adapter on the clusters of up',
      packageOf('@trireme/z', 'adapter', 'composition'),
      "import { a } from '@trireme/dev-cluster';",
      ['only the app may import the clusters of up: take a Target of @trireme/target'],
    ],
    ['the app on them', packageOf('@trireme/z', 'app', 'composition'), "import { a } from '@trireme/dev-cluster';", []],
    ['core on base', core, "import { a } from '@trireme/base';", []],
    ['core with I/O', core, "import { a } from 'node:fs';", ['layer core does no I/O: take a port']],
    ['host with I/O', host, "import { a } from 'http';", ['layer host does no I/O: take a port']],
    ['core on host', core, "import { a } from '@trireme/client';", ['layer core may not import layer host']],
    [
      'host on adapter',
      host,
      "export { a } from '@trireme/adapter-disk';",
      ['layer host may not import layer adapter'],
    ],
    ['cluster on store', host, "import { a } from '@trireme/store';", ['scope cluster may not see scope store']],
    [
      'core on an unknown library',
      core,
      "import a from 'left-pad';",
      ['layer core may use only libraries known to be pure (yaml, dns-packet, pako, @noble/hashes, re2js, jose, diff)'],
    ],
    ['core on a pure library', core, "import a from 'yaml';", []],
    [
      'undeclared',
      core,
      "import a from 'nope';",
      [
        'is not declared in the dependencies of package.json',
        'layer core may use only libraries known to be pure (yaml, dns-packet, pako, @noble/hashes, re2js, jose, diff)',
      ],
    ],
    [
      'by path',
      core,
      "import a from '../../base/src/index.ts';",
      ['reaches into another package by path: import its name'],
    ],
    ['dynamic', core, "const a = await import('node:net');", ['layer core does no I/O: take a port']],
  ])('%s', (_, from, text, expected) => {
    expect(rulesOf(from as WorkspacePackage, text as string)).toEqual(expected);
  });

  it('a directory can have its own layer', () => {
    const store = packageOf('@trireme/store', 'host', 'store', { directories: [['src/raft', 'core']] });
    expect(rulesOf(store, "import { a } from '../member/a.ts';", 'src/raft/step.ts')).toEqual([
      'a core directory may not import a host directory',
    ]);
    expect(rulesOf(store, "import { a } from '../raft/step.ts';", 'src/member/a.ts')).toEqual([]);
  });

  it('an entry point has the layer of its directory', () => {
    const beside = { ...core, group: 'node' };
    expect(rulesOf(beside, "import { a } from '@trireme/kubelet';")).toEqual([]);
    expect(rulesOf(beside, "import { a } from '@trireme/kubelet/host';")).toEqual([
      'layer core may not import layer host',
    ]);
  });

  it('groups import downwards only', () => {
    expect(rulesOf(core, "import { a } from '@trireme/kubelet';")).toEqual([
      'group api may not import the higher group node',
    ]);
    expect(rulesOf({ ...core, group: 'sdk' }, "import { a } from '@trireme/kubelet';")).toEqual([]);
  });

  it('tests may import what their package declares', () => {
    expect(rulesOf(core, "import { a } from 'node:fs';", 'src/a.test.ts')).toEqual([]);
  });

  it('finds imports over several lines and ignores comments', () => {
    expect(
      importsOf(
        "import {\n  a,\n  b,\n} from './x.ts';\n// import { c } from './y.ts';\n * import { d } from './z.ts';",
      ),
    ).toEqual(['./x.ts']);
  });
});
