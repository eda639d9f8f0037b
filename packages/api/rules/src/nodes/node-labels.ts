/**
 * Labels of Kubernetes that a node may set on its own Node. Other ones control scheduling, so a node could attract
 * workloads with them.
 */
const allowedLabels = new Set([
  'kubernetes.io/hostname',
  'kubernetes.io/os',
  'kubernetes.io/arch',
  'beta.kubernetes.io/os',
  'beta.kubernetes.io/arch',
  'beta.kubernetes.io/instance-type',
  'node.kubernetes.io/instance-type',
  'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region',
  'failure-domain.beta.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region',
]);
const allowedDomains = ['kubelet.kubernetes.io', 'node.kubernetes.io'];
const kubernetesDomains = ['kubernetes.io', 'k8s.io'];

type Labels = Readonly<Record<string, string>>;

/** The changed labels that a node must not change, sorted. */
export function forbiddenLabelChanges(labels: Labels = {}, old: Labels = {}): readonly string[] {
  const keys = new Set([...Object.keys(labels), ...Object.keys(old)]);
  return [...keys].filter((key) => labels[key] !== old[key] && !mayChange(key)).sort();
}

function mayChange(key: string): boolean {
  const domain = key.includes('/') ? key.slice(0, key.indexOf('/')) : '';
  const isWithin = (parent: string): boolean => domain === parent || domain.endsWith(`.${parent}`);
  if (!kubernetesDomains.some(isWithin)) return true;
  return allowedLabels.has(key) || allowedDomains.some(isWithin);
}
