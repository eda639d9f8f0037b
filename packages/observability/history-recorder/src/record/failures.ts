interface ContainerStatus {
  readonly name?: string;
  readonly state?: ContainerState;
  readonly lastState?: ContainerState;
}

interface ContainerState {
  readonly waiting?: { readonly reason?: string };
  readonly terminated?: { readonly exitCode?: number; readonly finishedAt?: string };
}

interface Status {
  readonly phase?: string;
  readonly conditions?: readonly { readonly type?: string; readonly status?: string }[];
  readonly containerStatuses?: readonly ContainerStatus[];
  readonly initContainerStatuses?: readonly ContainerStatus[];
}

const cannotStart = /Err|ImagePullBackOff|InvalidImageName/;

/** For each resource that can fail: a text that its status then has, and the conditions that mean failure. */
const signs = new Map<string, { readonly hint: RegExp; readonly conditions: readonly string[] }>([
  ['core/pods', { hint: /"exitCode":[^0]|"Failed"|Err|ImagePullBackOff|InvalidImageName/, conditions: [] }],
  ['core/nodes', { hint: /"Ready"/, conditions: ['Ready=False', 'Ready=Unknown'] }],
  ['batch/jobs', { hint: /"Failed"/, conditions: ['Failed=True'] }],
  [
    'apps/deployments',
    { hint: /ProgressDeadlineExceeded|ReplicaFailure/, conditions: ['Progressing=False', 'ReplicaFailure=True'] },
  ],
]);

/** A quick test that saves parsing most statuses. */
export function mayHaveFailed(resource: string, statusJson: string): boolean {
  return signs.get(resource)?.hint.test(statusJson) ?? false;
}

/** A name for each failure that a status shows. A failure keeps its name while it lasts. */
export function failuresOf(resource: string, statusJson: string): string[] {
  const status: Status = JSON.parse(statusJson || '{}') ?? {};
  const conditions = (status.conditions ?? []).map(({ type, status: value }) => `${type}=${value}`);
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  return [
    ...conditions.filter((condition) => signs.get(resource)?.conditions.includes(condition)),
    ...(status.phase === 'Failed' ? ['Failed'] : []),
    ...containers.flatMap(({ name, state, lastState }) => [
      ...(cannotStart.test(state?.waiting?.reason ?? '') ? [`${name} cannot start`] : []),
      ...[state?.terminated, lastState?.terminated].flatMap((end) =>
        end?.exitCode ? [`${name} ${end.finishedAt}`] : [],
      ),
    ]),
  ];
}
