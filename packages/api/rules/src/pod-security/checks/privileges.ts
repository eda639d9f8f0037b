import type { Container } from '@trireme/schema/types/core/v1';
import { containersText, everyContainer, namesOf, type PodCheck, quoted, settersOf, sortedSet } from '../pod-check.ts';

export const privileged: PodCheck = ({ spec }) => {
  const names = namesOf(everyContainer(spec).filter(({ securityContext }) => securityContext?.privileged));
  if (names.length === 0) return undefined;
  return { reason: 'privileged', detail: `${containersText(names)} must not set securityContext.privileged=true` };
};

export const allowPrivilegeEscalation: PodCheck = ({ spec }) => {
  const containers = everyContainer(spec);
  const names = namesOf(containers.filter((one) => one.securityContext?.allowPrivilegeEscalation !== false));
  if (names.length === 0) return undefined;
  const detail = `${containersText(names)} must set securityContext.allowPrivilegeEscalation=false`;
  return { reason: 'allowPrivilegeEscalation != false', detail };
};

/** Those that containers have by default, without NET_RAW. */
const baselineCapabilities = [
  'AUDIT_WRITE',
  'CHOWN',
  'DAC_OVERRIDE',
  'FOWNER',
  'FSETID',
  'KILL',
  'MKNOD',
  'NET_BIND_SERVICE',
  'SETFCAP',
  'SETGID',
  'SETPCAP',
  'SETUID',
  'SYS_CHROOT',
];

export const baselineCapabilitiesOnly: PodCheck = ({ spec }) => {
  const detail = addedText(everyContainer(spec), baselineCapabilities);
  return detail ? { reason: 'non-default capabilities', detail } : undefined;
};

export const droppedCapabilities: PodCheck = ({ spec }) => {
  const containers = everyContainer(spec);
  const keeping = namesOf(containers.filter((one) => !one.securityContext?.capabilities?.drop?.includes('ALL')));
  const missing = keeping.length > 0 && `${containersText(keeping)} must set securityContext.capabilities.drop=["ALL"]`;
  const details = [missing, addedText(containers, ['NET_BIND_SERVICE'])].filter(Boolean);
  return details.length > 0 ? { reason: 'unrestricted capabilities', detail: details.join('; ') } : undefined;
};

/** The containers that add other capabilities than the allowed ones. Undefined if there are none. */
function addedText(containers: readonly Container[], allowed: readonly string[]): string | undefined {
  const addedBy = ({ securityContext }: Container): readonly string[] =>
    (securityContext?.capabilities?.add ?? []).filter((capability) => !allowed.includes(capability));
  const adding = containers.filter((container) => addedBy(container).length > 0);
  if (adding.length === 0) return undefined;
  const added = sortedSet(adding.flatMap(addedBy));
  return `${containersText(namesOf(adding))} must not include ${quoted(added)} in securityContext.capabilities.add`;
}

export const runAsNonRoot: PodCheck = ({ spec }) => {
  const reason = 'runAsNonRoot != true';
  const { text } = settersOf(spec, (context) => context.runAsNonRoot === false);
  if (text !== '') return { reason, detail: `${text} must not set securityContext.runAsNonRoot=false` };
  if (spec.securityContext?.runAsNonRoot) return undefined;
  const unset = namesOf(everyContainer(spec).filter((one) => one.securityContext?.runAsNonRoot === undefined));
  if (unset.length === 0) return undefined;
  return { reason, detail: `pod or ${containersText(unset)} must set securityContext.runAsNonRoot=true` };
};

export const runAsUser: PodCheck = ({ spec }) => {
  const { text } = settersOf(spec, (context) => context.runAsUser === 0);
  return text === '' ? undefined : { reason: 'runAsUser=0', detail: `${text} must not set runAsUser=0` };
};
