/** The unit tests, relative to the root: all but those of `test/` and `tools/installed`, which start real processes. */
export const unitTests: readonly string[] = [
  '{packages,apps}/**/*.test.ts',
  'test/fuzz/src/*.test.ts',
  'test/linearizability/**/*.test.ts',
  'test/simulation/src/planted/fit.test.ts',
  'tools/!(installed)/**/*.test.ts',
  'tools/*.test.ts',
];

/** The name of the package that holds a path of the workspace, without `@trireme/`. */
export function packageNameOf(path: string): string {
  const [top = '', second = '', third = ''] = path.split('/');
  if (top !== 'packages') return top === 'tools' ? top : second;
  return second === 'adapters' ? `adapter-${third}` : third;
}
