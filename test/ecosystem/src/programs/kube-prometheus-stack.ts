import assert from 'node:assert/strict';
import { join } from 'node:path';
import { eventually } from '@trireme/programs';
import type { Secret } from '@trireme/schema/types/core/v1';
import { type Cluster, startCluster } from '../cluster.ts';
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
  'container_memory_working_set_bytes{pod="prometheus",metrics_path="/metrics/cadvisor"}',
];

export const kubePrometheusStack: Program = {
  name: release,
  version: '88.5.3',
  async run(trial) {
    const chart = trial.given(release);
    const root = await debianPackages({ suite: 'trixie', packages: ['prometheus'] });
    const programs = { '/prometheus': join(root, 'usr/bin/prometheus') };
    const cluster = await startCluster(trial);
    await trial.check('the chart and the PrometheusRule install', async () => {
      await cluster.helm([
        'install',
        release,
        chart,
        `--values=${values}`,
        ...leftOut.map((part) => `--set=${part}.enabled=false`),
      ]);
      await cluster.kubectl('apply -f -', { input: await cluster.trireme('status --prometheus-rule') });
    });
    const image = 'trireme.local/prometheus:1';
    await cluster.load({ name: image, programs, shell: true, texts: await configurationOf(cluster) });
    const command = [
      'sh',
      '-c',
      'nslookup kubernetes.default.svc.cluster.local; exec /prometheus --config.file=/config.yml',
    ];
    const containers = [
      { name: 'main', image, command, readinessProbe: { httpGet: { path: '/-/ready', port: 9090 }, periodSeconds: 2 } },
    ];
    await cluster.apply({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'prometheus' },
      spec: { serviceAccountName: `${release}-prometheus`, containers },
    });
    await cluster.until('condition=Ready', 'pod/prometheus');
    const ask = async (path: string) =>
      JSON.parse(
        await cluster.kubectl(`get --raw /api/v1/namespaces/default/pods/prometheus:9090/proxy/api/v1/${path}`),
      ).data;
    const query = async (text: string): Promise<readonly { metric: Record<string, string> }[]> =>
      (await ask(`query?query=${encodeURIComponent(text)}`)).result;
    await trial.check('each target is up, and each component has series', async () => {
      for (const text of ['min(count_over_time(up[5m])) > 5', ...expected])
        await eventually(text, async () => (await query(text))[0]);
      assert.deepEqual(await query('up == 0'), []);
    });
    await trial.check('all rules are evaluated, and only the watchdog is pending or fires', async () => {
      const { groups }: { groups: { rules: { name: string; health: string; state?: string }[] }[] } =
        await ask('rules');
      const rules = groups.flatMap((group) => group.rules);
      const active = rules
        .filter(({ health, state = 'inactive' }) => health !== 'ok' || state !== 'inactive')
        .map(({ name }) => name);
      trial.log(`${rules.length} rules; active: ${active.join(', ')}`);
      assert(['TriremeNoMajority', 'etcdNoLeader'].every((wanted) => rules.some(({ name }) => name === wanted)));
      // These are true on a busy or full test machine.
      assert.deepEqual(
        active.filter((name) => !/^TriremeDisk|^etcdHigh(Fsync|Commit)/.test(name)),
        ['Watchdog'],
      );
    });
  },
};

interface Monitor {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly endpoints: readonly Endpoint[] };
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

/** The files of Prometheus, from the cluster's ServiceMonitors, PrometheusRules and additional jobs. */
async function configurationOf({ get }: Cluster): Promise<Record<string, string>> {
  const snakeCase = (step: object) =>
    Object.fromEntries(Object.entries(step).map(([key, value]) => [key.replace('Label', '_label'), value]));
  const monitors = (await get<{ items: Monitor[] }>('servicemonitors -A')).items;
  const jobs = monitors.flatMap(({ metadata, spec }) => {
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
  const { spec } = await get<{
    spec: { ruleSelector: object; additionalScrapeConfigs: { name: string; key: string } };
  }>(`prometheus/${release}-prometheus`);
  assert.deepEqual(spec.ruleSelector, {});
  const { name, key } = spec.additionalScrapeConfigs;
  const { items } = await get<{ items: { spec: { groups: object[] } }[] }>('prometheusrules -A');
  const global = { scrape_interval: '5s', evaluation_interval: '10s' };
  return {
    '/config.yml': JSON.stringify({
      global,
      rule_files: ['/rules.yml'],
      scrape_config_files: ['/more.yml'],
      scrape_configs: jobs,
    }),
    '/more.yml': `scrape_configs:\n${atob((await get<Secret>(`secret/${name}`)).data?.[key] ?? '')}`,
    '/rules.yml': JSON.stringify({
      groups: items.flatMap((each) => each.spec.groups.map((group) => ({ ...group, interval: undefined }))),
    }),
  };
}
