import { getCondition } from '@trireme/api-machinery';
import { fromUtf8, utf8 } from '@trireme/base';
import { createApiClient, objectPath, resourcePath } from '@trireme/client';
import { type HttpTransport, type Random, readBody, silentLogger, type Time } from '@trireme/ports';
import { containerStatusesOf, isPodReady } from '@trireme/rules/pods';
import { type ApiObject, formatJson, isKind, type ResourceRef } from '@trireme/schema';
import * as api from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import { type ClusterSnapshot, labelOf, mapObjects, objectsOf, withoutSchedule } from '@trireme/what-if';
import { observeCopy } from '@trireme/what-if/host';
import { type Finding, finding } from '../finding.ts';
import { needsTraefik } from '../judge-objects.ts';
import type { AdoptionPlan } from '../plan-adoption.ts';

/** `createCluster` of `@trireme/cluster/node`. */
type CreateCopy = (options: {
  readonly from: ClusterSnapshot;
  readonly time: 'virtual';
  readonly serviceCidr?: string;
  readonly loadBalancerAddresses: 'nodes' | 'off' | readonly string[];
}) => Promise<{
  readonly transport: HttpTransport;
  readonly time: Time;
  readonly random: Random;
  run<T>(work: Promise<T>): Promise<T>;
  stop(): Promise<void>;
}>;

/** Starts a simulated Trireme with the objects of the plan, starts the pods again, and compares. Opens no connection. */
export async function rehearse(createCopy: CreateCopy, plan: AdoptionPlan): Promise<readonly Finding[]> {
  const { 'load-balancer': balancer = 'nodes', 'service-cidr': serviceCidr } = plan.flags;
  const copy = await createCopy({
    from: mapObjects(plan.objects, (each) =>
      isKind(each, api.pods) && isPodReady(each)
        ? { ...each, status: { phase: 'Pending', qosClass: each.status?.qosClass } }
        : withoutSchedule(each),
    ),
    time: 'virtual',
    ...(serviceCidr && { serviceCidr }),
    loadBalancerAddresses: balancer === 'nodes' || balancer === 'off' ? balancer : balancer.split(','),
  });
  const { transport, time, random } = copy;
  const compare = async (): Promise<readonly Finding[]> => {
    const client = createApiClient(transport, { time });
    const observer = await observeCopy({ client, time, random, logger: silentLogger });
    const isAtRest = await observer.untilRest();
    const after = observer.snapshot();
    observer.stop();
    const findings = [...comparePods(plan.objects, after), ...compareAddresses(plan, after)];
    for (const { ref, objects } of plan.objects.resources)
      for (const object of objects.filter((each) => isWrittenByUser(each, plan)))
        findings.push(...(await submit(transport, ref, object)));
    return isAtRest ? findings : [...findings, restless];
  };
  try {
    return await copy.run(compare());
  } finally {
    await copy.stop();
  }
}

const restless: Finding = {
  effect: 'unknown',
  object: 'the copy',
  cause: 'it did not come to rest within a virtual hour',
  remedy: 'Look for workloads whose pods keep being replaced',
};

function* comparePods(before: ClusterSnapshot, after: ClusterSnapshot): Generator<Finding> {
  const known = new Map(objectsOf(before, api.pods).map((pod) => [pod.metadata.uid, pod]));
  for (const pod of objectsOf(after, api.pods)) {
    const old = known.get(pod.metadata.uid);
    known.delete(pod.metadata.uid);
    if (isPodReady(pod) || (old && !isPodReady(old) && old.status?.phase !== 'Pending')) continue;
    const waiting = containerStatusesOf(pod).find(({ state }) => state?.waiting)?.state?.waiting;
    const event = objectsOf(after, api.events).findLast(
      ({ type, involvedObject }) => type === 'Warning' && involvedObject?.uid === pod.metadata.uid,
    );
    const cause = getCondition(pod.status?.conditions, 'PodScheduled')?.message ?? pod.status?.message;
    yield finding(
      'pending',
      pod,
      cause ?? waiting?.message ?? event?.message ?? 'it does not start',
      old && isPodReady(old)
        ? 'It runs now, but could not start again. Create what it needs, or change its workload'
        : 'It does not run now either. Ask for the cause with trireme why',
    );
  }
  for (const pod of known.values())
    if (isPodReady(pod) && !pod.metadata.deletionTimestamp)
      yield finding('different', pod, 'its controller deletes it after the move', 'Let a rollout finish first');
}

function* compareAddresses({ objects, flags, leftOut }: AdoptionPlan, after: ClusterSnapshot): Generator<Finding> {
  const exposed = (snapshot: ClusterSnapshot) => [
    ...objectsOf(snapshot, api.services),
    ...(flags.ingress === 'off' ? [] : objectsOf(snapshot, api.ingresses)),
  ];
  const addressesOf = (object: Service | Ingress | undefined): readonly string[] =>
    object?.status?.loadBalancer?.ingress?.flatMap(({ ip, hostname }) => ip ?? hostname ?? []) ?? [];
  const later = new Map(exposed(after).map((each) => [labelOf(each), addressesOf(each)]));
  const remedy =
    flags['load-balancer'] === 'off' && leftOut.Traefik
      ? 'Request the address for the Service kube-system/trireme-ingress after the move, or give --ingress off'
      : 'Give --load-balancer a range with that address, or change your DNS records';
  for (const object of exposed(objects)) {
    const now = later.get(labelOf(object)) ?? [];
    const lost = addressesOf(object).filter((address) => !now.includes(address));
    if (lost.length > 0)
      yield finding('address', object, `it has ${lost.join(', ')}, and would have ${now.join(', ') || 'none'}`, remedy);
  }
}

/** The template of a workload already shows the faults of its pods. The copy always has the built-in Ingress. */
function isWrittenByUser(object: ApiObject, { flags }: AdoptionPlan): boolean {
  const { kind, metadata } = object;
  if (['Endpoints', 'Node', 'FlowSchema', 'PriorityLevelConfiguration'].includes(kind)) return false;
  // The plan has judged these.
  if (needsTraefik(object)) return false;
  if (kind === 'Ingress' && flags.ingress === 'off') return false;
  return !metadata.ownerReferences?.some((owner) => /^(apps\/|batch\/)?v1$/.test(owner.apiVersion));
}

/** Asks the API server for its errors and warnings, by a dry run. An update would excuse the faults of the stored object. */
async function submit(
  transport: HttpTransport,
  ref: ResourceRef<ApiObject>,
  object: ApiObject,
): Promise<readonly Finding[]> {
  const { resourceVersion: _version, managedFields: _fields, ...metadata } = object.metadata;
  // A second Service could not have the same addresses, and a new pod no ephemeral containers.
  const isUpdate = isKind(object, api.services) || (isKind(object, api.pods) && object.spec.ephemeralContainers);
  const { status, headers, body } = await transport.request({
    method: isUpdate ? 'PUT' : 'POST',
    path: `${isUpdate ? objectPath(ref, metadata) : resourcePath(ref, metadata.namespace)}?dryRun=All`,
    headers: { 'content-type': 'application/json' },
    body: utf8(formatJson({ ...object, metadata })),
  });
  const answer = fromUtf8((await readBody(body, 2 ** 26)) ?? utf8(''));
  const warnings = [...(headers.warning ?? '').matchAll(/^299 - "(.*)"$/gm)]
    .map(([, text = '']) => text.replaceAll(/\\(.)/g, '$1'))
    .filter((text) => !upstreamWarning.test(text));
  const remedy =
    ref.kind === 'Ingress'
      ? 'Change the Ingress, or keep your controller with --ingress off'
      : 'Change the object if you depend on this';
  const findings = warnings.map((text) => finding('different', object, text, remedy));
  // 409: it is valid, and exists. 403: a quota counts it twice, or a policy is younger than the object.
  if (status < 300 || status === 409 || status === 403) return findings;
  const message = answer.startsWith('{') ? (JSON.parse(answer) as { readonly message: string }).message : answer;
  return [...findings, finding('refused', object, message, 'It moves as it is. Correct it before you create it again')];
}

/** The old cluster gives these warnings too. */
const upstreamWarning =
  /deprecated|would violate PodSecurity|prefer a domain-qualified|is ignored for|unrecognized format/;
