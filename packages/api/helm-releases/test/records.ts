import { gzipSync } from 'node:zlib';
import type { Secret } from '@trireme/schema/types/core/v1';
import type { ReleaseName } from '../src/index.ts';

interface Content {
  readonly values?: object;
  readonly objects?: readonly object[];
  readonly description?: string;
}

/** A record with the fields that this project and `helm rollback` read. `test/clients` has the tests with real helm. */
export function recordOf(
  { namespace, name }: ReleaseName,
  number: number,
  status: string,
  { values, objects = [], description }: Content = {},
): Secret {
  const release = {
    name,
    namespace,
    version: number,
    info: { status, description },
    chart: { metadata: { name, version: `1.${number}.0` } },
    config: values,
    manifest: objects.map((object) => `---\n# Source: ${name}\n${JSON.stringify(object)}\n`).join(''),
  };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'helm.sh/release.v1',
    metadata: {
      namespace,
      name: `sh.helm.release.v1.${name}.v${number}`,
      labels: { owner: 'helm', name, status, version: `${number}` },
    },
    data: { release: btoa(gzipSync(JSON.stringify(release)).toString('base64')) },
  };
}
