import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, freePorts, start } from '@trireme/programs';
import { readConfigurationText } from '@trireme/schema/yaml';
import { helmProgram, startCluster } from '../cluster.ts';
import { outputOf } from '../output-of.ts';
import { debianPackages } from '../sources/debian.ts';
import type { Program } from '../trial.ts';

const values = join(import.meta.dirname, '../../../../examples/kube-prometheus-stack.values.yml');
const account = '/var/run/secrets/kubernetes.io/serviceaccount';
/** Only Prometheus runs. `configurationOf` does the operator's work. */
const leftOut = ['prometheusOperator', 'alertmanager', 'grafana', 'kubeStateMetrics', 'nodeExporter'];
const release = 'kube-prometheus-stack';

/** One series of each dashboard, under the job that the values give it. */
const expected = [
  'workqueue_adds_total{job="apiserver"}',
  'scheduler_scheduling_attempt_duration_seconds_count{job="apiserver"}',
  'etcd_server_has_leader{job="kube-etcd"} == 1',
  'etcd_mvcc_db_total_size_in_bytes{job="kube-etcd"} / etcd_server_quota_backend_bytes',
  'kubeproxy_sync_proxy_rules_duration_seconds_count{job="kubelet"}',
  'rest_client_requests_total{job="kubelet",client="proxy"}',
  'coredns_dns_requests_total',
  'container_memory_working_set_bytes{pod="client",metrics_path="/metrics/cadvisor"}',
];

export const kubePrometheusStack: Program = {
  name: release,
  version: '88.5.3',
  async run(trial) {
    const chart = trial.given(release);
    const root = await debianPackages({ suite: 'trixie', packages: ['prometheus'] });
    const flags = [
      `--values=${values}`,
      '--kube-version=1.36.0',
      ...leftOut.map((part) => `--set=${part}.enabled=false`),
    ];
    const rendered = await outputOf(await helmProgram(), ['template', release, chart, '--namespace=default', ...flags]);
    const objects = rendered
      .split(/^---$/m)
      .filter((text) => /^kind:/m.test(text))
      .map(parse<Rendered>);
    const { apply, kubectl, trireme, kubeconfig } = await startCluster(trial);
    await apply(...objects.filter(({ kind }) => /^(ServiceAccount|ClusterRole)/.test(kind)));
    await trial.check("the operator's definition accepts our PrometheusRule", async () => {
      await kubectl(['create', '-f', join(chart, 'charts/crds/crds/crd-prometheusrules.yaml')]);
      const input = await trireme('status --prometheus-rule');
      objects.push(JSON.parse(await eventually('apply the rules', () => kubectl('apply -o json -f -', { input }))));
    });
    const script = 'while sleep 5; do nslookup kubernetes.default.svc.cluster.local; done';
    await kubectl(['run', 'client', '--image=trireme.local/busybox', '--', 'sh', '-c', script]);
    const files = {
      token: await kubectl(`create token ${release}-prometheus`),
      'ca.crt': await kubectl('get configmap kube-root-ca.crt -o jsonpath={.data.ca\\.crt}'),
      ...configurationOf(objects, kubeconfig),
    };
    for (const [name, text] of Object.entries(files))
      writeFileSync(join(trial.directory, name), text.replaceAll(account, trial.directory));
    const address = `127.0.0.1:${(await freePorts(1))[0]}`;
    const args = ['--config.file=config.yml', '--storage.tsdb.path=data', `--web.listen-address=${address}`];
    const prometheus = start(join(root, 'usr/bin/prometheus'), args, { cwd: trial.directory });
    trial.defer(() => prometheus.stop());
    const ask = async (path: string) => JSON.parse(await (await fetch(`http://${address}/api/v1/${path}`)).text()).data;
    const query = async (text: string): Promise<readonly { metric: Record<string, string> }[]> =>
      (await ask(`query?query=${encodeURIComponent(text)}`)).result;
    await trial.check('each target is up, and each component has series', async () => {
      for (const text of ['min(count_over_time(up[5m])) > 3', ...expected])
        await eventually(text, async () => (await query(text))[0]);
      assert.deepEqual(await query('up == 0'), []);
    });
    await trial.check('all rules are evaluated, and no false alert is pending', async () => {
      const { groups }: { groups: { rules: { name: string; health: string; state?: string }[] }[] } =
        await ask('rules');
      const rules = groups.flatMap((group) => group.rules);
      const active = rules
        .filter(({ health, state = 'inactive' }) => health !== 'ok' || state !== 'inactive')
        .map(({ name }) => name);
      trial.log(`${rules.length} rules; active: ${active.join(', ')}`);
      assert(['TriremeNoMajority', 'etcdNoLeader'].every((wanted) => rules.some(({ name }) => name === wanted)));
      // A test machine can be busy or full, and the first backup comes a few minutes after the start.
      assert.deepEqual(
        active.filter((name) => !/^Trireme(Disk|BackupOld)|^etcdHigh(Fsync|Commit)/.test(name)),
        ['Watchdog'],
      );
    });
  },
};

/** The fields that matter here, of several kinds. */
interface Rendered {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec: {
    readonly endpoints: readonly Endpoint[];
    readonly groups: readonly object[];
    readonly ruleSelector?: object;
  };
}

function parse<T>(text: string): T {
  return readConfigurationText(text, ({ value }) => value as T);
}

interface Endpoint {
  readonly path?: string;
  readonly scheme?: string;
  readonly honorLabels?: boolean;
  readonly tlsConfig?: { readonly serverName?: string };
  readonly relabelings?: readonly object[];
  readonly metricRelabelings?: readonly object[];
}

const label = (target: string, source: string) => ({
  target_label: target,
  source_labels: [`__meta_kubernetes_${source}`],
});
const discoveries = new Map([
  [
    'apiserver',
    {
      role: 'endpointslice',
      steps: [
        { action: 'keep', source_labels: ['__meta_kubernetes_service_label_provider'], regex: 'kubernetes' },
        label('job', 'service_label_component'),
      ],
    },
  ],
  ['kubelet', { role: 'node', steps: [label('node', 'node_name'), { target_label: 'job', replacement: 'kubelet' }] }],
]);

/** The files of Prometheus, from the ServiceMonitors, PrometheusRules and additional jobs. */
function configurationOf(objects: readonly Rendered[], kubeconfig: string): Record<string, string> {
  const snakeCase = (step: object) =>
    Object.fromEntries(Object.entries(step).map(([key, value]) => [key.replace('Label', '_label'), value]));
  const ofKind = (wanted: string) => objects.filter(({ kind }) => kind === wanted);
  const jobs = ofKind('ServiceMonitor').flatMap(({ metadata, spec }) => {
    const name = metadata.name.slice(release.length + 1);
    if (name === 'prometheus') return [];
    const discovery = discoveries.get(name);
    assert(discovery, `the ServiceMonitor ${name} would find no target`);
    return spec.endpoints.map(({ path = '/metrics', relabelings = [], metricRelabelings = [], ...endpoint }) => ({
      job_name: name + path,
      metrics_path: path,
      scheme: endpoint.scheme,
      honor_labels: endpoint.honorLabels,
      authorization: { credentials_file: `${account}/token` },
      tls_config: { ca_file: `${account}/ca.crt`, server_name: endpoint.tlsConfig?.serverName },
      kubernetes_sd_configs: [{ role: discovery.role }],
      relabel_configs: [...discovery.steps, ...relabelings.map(snakeCase)],
      metric_relabel_configs: metricRelabelings.map(snakeCase),
    }));
  });
  assert.deepEqual(ofKind('Prometheus')[0]?.spec.ruleSelector, {});
  const more = ofKind('Secret').flatMap(({ data }) => data?.['additional-scrape-configs.yaml'] ?? []);
  // Prometheus runs outside the cluster, so it finds the targets through a kubeconfig.
  const all = [...jobs, ...more.flatMap((text) => parse<typeof jobs>(atob(text)))].map((job) => ({
    ...job,
    kubernetes_sd_configs: job.kubernetes_sd_configs.map((each) => ({ ...each, kubeconfig_file: kubeconfig })),
  }));
  const global = { scrape_interval: '10s', evaluation_interval: '10s' };
  const groups = ofKind('PrometheusRule').flatMap(({ spec }) =>
    spec.groups.map((group) => ({ ...group, interval: undefined })),
  );
  return {
    'config.yml': JSON.stringify({ global, rule_files: ['rules.yml'], scrape_configs: all }),
    'rules.yml': JSON.stringify({ groups }),
  };
}
