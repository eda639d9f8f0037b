import type { NodeStatus } from '../cluster-status.ts';
import { type Check, findingsOf, limits, spanText, unknownFor } from './finding.ts';

/** Why a kubelet that has answered lacks a fact. `checkNodes` names the other kubelets. */
function lacks({ ready, problem, isForeign }: NodeStatus, fact: number | undefined): string | undefined {
  if (!ready || problem !== undefined || fact !== undefined) return undefined;
  return isForeign ? 'another kubelet does not report them' : 'their release does not report them';
}

/** Compares all clocks with the median, so that the wrong one is named, even if it is that of this machine. */
export const checkClocks: Check = ({ members, nodes }) => {
  const { warning, note } = findingsOf('clock');
  const clocks = [
    ...members.map(({ name, clockOffsetMs }) => ({ name: `member ${name}`, clockOffsetMs })),
    ...nodes.map(({ name, clockOffsetMs }) => ({ name: `node ${name}`, clockOffsetMs })),
  ].flatMap(({ name, clockOffsetMs }) => (clockOffsetMs === undefined ? [] : [{ name, offsetMs: clockOffsetMs }]));
  const sorted = clocks.map(({ offsetMs }) => offsetMs).toSorted((a, b) => a - b);
  const [low = 0, high = 0] = [sorted[Math.ceil(sorted.length / 2) - 1], sorted[Math.floor(sorted.length / 2)]];
  // This machine's clock breaks a tie.
  const medianMs = Math.abs(low) < Math.abs(high) ? low : high;
  const difference = (ms: number): string => `${spanText(ms)} ${ms > 0 ? 'ahead of' : 'behind'}`;
  const remedy = 'Synchronize it: timedatectl set-ntp true';
  return [
    ...clocks.flatMap(({ name, offsetMs }) =>
      Math.abs(offsetMs - medianMs) > limits.clockOffsetMs
        ? warning(`The clock of ${name} is ${difference(offsetMs - medianMs)} the others. ${remedy}`)
        : [],
    ),
    ...(Math.abs(medianMs) > limits.clockOffsetMs
      ? note(`The clock of this machine is ${difference(-medianMs)} the cluster's. One of them is wrong.`)
      : []),
    ...unknownFor(
      'clock',
      'The clocks',
      members,
      ({ state, clockOffsetMs }) => state !== 'silent' && clockOffsetMs === undefined && 'the answer has no date',
    ),
    ...unknownFor('clock', 'The clocks', nodes, (node) => lacks(node, node.clockOffsetMs)),
  ];
};

export const checkCertificates: Check = ({ members, nodes, kubeconfig }, nowMs) => {
  const { warning, unmeasured } = findingsOf('certificate');
  const check = (subject: string, atMs: number | undefined, limitMs: number, remedy: string) => {
    if (atMs === undefined || atMs - nowMs > limitMs) return [];
    const when = atMs > nowMs ? `expires in ${spanText(atMs - nowMs)}` : `expired ${spanText(atMs - nowMs)} ago`;
    return warning(`${subject} ${when}. ${remedy}`);
  };
  const first = (all: readonly { readonly atMs: number }[] = []) =>
    all.map(({ atMs }) => atMs).toSorted((a, b) => a - b)[0];
  const { certificateMs, caMs } = limits;
  const notRenewed = 'It should have been renewed. The cause is in: ./trireme logs';
  return [
    ...check(
      'A CA of the cluster',
      first(members.flatMap(({ health }) => health?.cas ?? [])),
      caMs,
      'Replace it: ./trireme certificate rotate-ca',
    ),
    ...members.flatMap(({ name, health }) =>
      check(
        `A certificate of member ${name}`,
        first(health?.certificates),
        certificateMs,
        `${notRenewed} server --member ${name}`,
      ),
    ),
    ...nodes.flatMap(({ name, certificateExpiresMs }) =>
      check(
        `The certificate of node ${name}`,
        certificateExpiresMs,
        certificateMs,
        `${notRenewed} agent --node ${name}`,
      ),
    ),
    ...unknownFor('certificate', 'The certificates', nodes, (node) => lacks(node, node.certificateExpiresMs)),
    ...check(
      `The certificate in ${kubeconfig?.file}`,
      kubeconfig?.expiresMs,
      certificateMs,
      'Copy a new one from a server: ./trireme kubeconfig',
    ),
    ...(kubeconfig && kubeconfig.expiresMs === undefined
      ? unmeasured(
          `When the credentials in ${kubeconfig.file} expire: ${kubeconfig.problem ?? 'it holds no certificate'}.`,
        )
      : []),
  ];
};
