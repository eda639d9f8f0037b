import { fullImageName, parseImageReference } from '@trireme/base';
import { pullPolicyOf } from '@trireme/rules/pods';
import { nodes, secrets } from '@trireme/schema/resources';
import { type Finding, failing } from '../finding.ts';
import { keysOf, missingKey, missingObject } from '../missing.ts';
import { collect, get, list, type Reading } from '../reads.ts';
import { kubectl, listed, present } from '../wording.ts';
import { containerEvent, type PodContainer } from './pod-container.ts';

const setRegistries = 'in a file for trireme registries set';

/** Runtimes report errors as text. The first row that matches decides. HOST stands for the registry. */
const pullErrors: readonly (readonly [pattern: RegExp, reason: string, next: string])[] = [
  [
    /^InvalidImageName/,
    'InvalidImageName',
    'Correct the name of the image: REGISTRY/REPOSITORY:TAG, with a repository in lower case.',
  ],
  [
    /^ErrImageNeverPull .*"trireme\.local\//,
    'ImageNotOnNode',
    'Nodes build this image from a static busybox. Run trireme install on the machine, and restart its agent.',
  ],
  [/^ErrImageNeverPull/, 'ImageNotOnNode', 'Load the image onto the node, or change imagePullPolicy.'],
  [/no space left/i, 'NoSpaceLeft', 'Free disk space on the node.'],
  [/no match for platform/, 'ImageNotFound', 'Use an image that is built for the platform of the node.'],
  [
    /too ?many ?requests/i,
    'ImagePullDenied',
    'The registry limits pulls. Log in with imagePullSecrets, or use a mirror.',
  ],
  [
    /unauthorized|access denied|authorization failed|403 Forbidden/i,
    'ImagePullDenied',
    'Check the name of the image. If it is private, give valid credentials in imagePullSecrets, or for all pods with trireme registries set.',
  ],
  [/not found|manifest unknown/, 'ImageNotFound', 'Correct the name or the tag of the image, or push it.'],
  [
    /HTTP response to HTTPS/,
    'RegistryUntrusted',
    `The registry speaks plain HTTP. Allow that with mirrors: {"HOST": {endpoint: ["http://HOST"]}} ${setRegistries}.`,
  ],
  [
    /x509: .{0,200}unknown authority/,
    'RegistryUntrusted',
    `Name the CA of the registry with configs: {"HOST": {tls: {ca_file: FILE}}} ${setRegistries}.`,
  ],
  [
    /tls: (bad certificate|certificate required)/,
    'ImagePullDenied',
    `The registry wants a client certificate. Name it with configs: {"HOST": {tls: {cert_file: FILE, key_file: FILE}}} ${setRegistries}.`,
  ],
  [/x509:/, 'RegistryUntrusted', 'Give the registry a certificate that is valid now and for the name HOST.'],
  [
    /egress of this cluster is off/,
    'RegistryUnreachable',
    'Load the image with trireme load, or start the cluster again with --egress on.',
  ],
  [
    /(127\.0\.0\.1|\[::1\]):(?!9:)\d+: (connect: connection refused|read: connection reset)/,
    'RegistryUnreachable',
    `Check that the registry runs on the node's machine. Nodes of trireme up reach it only with mirrors: {"HOST": {}} ${setRegistries}.`,
  ],
  [
    /failed to do request|dial tcp/,
    'RegistryUnreachable',
    'Check the name of the registry and that the node can reach it, or load the image onto the node.',
  ],
];

/** `state` and `message` are those of the waiting container. */
export function* imageProblem(container: PodContainer, state: string, message: string): Reading<Finding> {
  const { pod, spec } = container;
  // While they back off, older kubelets have the error only in an event.
  const isBare = /^Back-off pulling image "[^"]*"$/.test(message);
  const reported = (isBare && (yield* containerEvent(container, /^Failed to pull/))?.message) || message;
  const error = reported.replace(/^.*(ErrImagePull|(image|reference) "[^"]*"): /, '');
  const [, reason = 'ImagePullFailed', next = 'Check the name of the image, and the registry.'] =
    pullErrors.find(([pattern]) => pattern.test(`${state} ${error}`)) ?? [];
  const registry = parseImageReference(spec.image ?? '')?.registry ?? 'HOST';
  const credentials = reason === 'ImagePullDenied' ? (pod.spec.imagePullSecrets ?? []) : [];
  const causes = yield* collect(credentials, function* ({ name }) {
    const { namespace } = pod.metadata;
    const secret = name ? yield* get(secrets, name, namespace) : undefined;
    if (!name || !secret) return [];
    if (secret !== 'absent')
      return keysOf(secret)?.includes('.dockercfg')
        ? []
        : missingKey(
            secret,
            '.dockerconfigjson',
            'Create the Secret again with: kubectl create secret docker-registry.',
          );
    const command = kubectl(pod, 'create secret docker-registry', name, '--from-file=.dockerconfigjson=FILE');
    return [yield* missingObject(secrets, name, namespace, { command })];
  });
  return failing(pod, reason, `cannot get the image ${spec.image}`, {
    details: present(
      error,
      reason === 'ImagePullDenied' && credentials.length === 0 && 'the pod has no imagePullSecrets',
    ),
    causes: causes.length > 0 ? causes : yield* ignoredImage(container),
    next: `${next.replaceAll('HOST', registry)}${next.match(/load/i) && pullPolicyOf(spec) === 'Always' ? ' A loaded image needs imagePullPolicy: IfNotPresent.' : ''}`,
  });
}

/** A finding if nodes have the image, but the pod cannot use it: because of its pull policy, or because it is on another node. */
function* ignoredImage({ pod, spec }: PodContainer): Reading<readonly Finding[]> {
  const { nodeName } = pod.spec;
  const image = fullImageName(spec.image ?? '');
  const holders = ((yield* list(nodes)) ?? [])
    .filter(({ status }) => status?.images?.some(({ names }) => names?.some((name) => fullImageName(name) === image)))
    .map(({ metadata }) => metadata.name);
  if (holders.length === 0) return [];
  if (!holders.includes(nodeName ?? '')) {
    const message = `is on ${nodeName}, but the image is only on ${listed(holders)}`;
    return pullPolicyOf(spec) === 'Never'
      ? [failing(pod, 'ImageOnOtherNodes', message, { next: 'Load the image onto all nodes.' })]
      : [];
  }
  if (pullPolicyOf(spec) !== 'Always') return [];
  return [
    failing(pod, 'PullPolicyAlways', `has imagePullPolicy: Always, so it does not use the image that ${nodeName} has`, {
      details: present(
        image.endsWith(':latest') && 'Always is the default for the tag latest, and for an image without a tag',
      ),
      next: 'Set imagePullPolicy: IfNotPresent, or make the registry reachable.',
    }),
  ];
}
