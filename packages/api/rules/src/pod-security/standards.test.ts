import type { Container, PodSpec, SecurityContext } from '@trireme/schema/types/core/v1';
import { describe, expect, it } from 'vitest';
import type { PolicyVersion } from './security-policy.ts';
import { violationsOf, violationsText } from './standards.ts';

const restrictedContext: SecurityContext = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  runAsNonRoot: true,
  seccompProfile: { type: 'RuntimeDefault' },
};
const container = (name: string, securityContext?: SecurityContext, more: Partial<Container> = {}): Container => ({
  name,
  image: 'app',
  ...(securityContext && { securityContext }),
  ...more,
});
const safe = (name: string, more: SecurityContext = {}): Container =>
  container(name, { ...restrictedContext, ...more });

type Row = readonly [name: string, spec: Partial<PodSpec>, expected: string, annotations?: Record<string, string>];

function check(
  level: 'baseline' | 'restricted',
  version: PolicyVersion,
  [name, spec, expected, annotations]: Row,
): void {
  it(`${name} at ${level} ${version}`, () => {
    const pod = { metadata: { annotations }, spec: { containers: [safe('a')], ...spec } };
    expect(violationsText(violationsOf({ level, version }, pod))).toBe(expected);
  });
}

describe('baseline', () => {
  const tcp = { tcpSocket: { host: '10.0.0.1', port: 1 } };
  const http = { httpGet: { host: 'metadata.example', port: 1 } };
  const rows: readonly Row[] = [
    ['a plain container', { containers: [container('a')] }, ''],
    [
      'namespaces of the host',
      { hostNetwork: true, hostPID: true, hostIPC: true },
      'host namespaces (hostNetwork=true, hostPID=true, hostIPC=true)',
    ],
    [
      'a privileged container among others',
      { initContainers: [safe('i')], containers: [safe('a'), safe('b', { privileged: true })] },
      'privileged (container "b" must not set securityContext.privileged=true)',
    ],
    [
      'an ephemeral container',
      { ephemeralContainers: [{ ...safe('debug', { privileged: true }), targetContainerName: 'a' }] },
      'privileged (container "debug" must not set securityContext.privileged=true)',
    ],
    [
      'capabilities beyond the default set',
      {
        containers: [
          safe('a', { capabilities: { drop: ['ALL'], add: ['SYS_ADMIN', 'CHOWN'] } }),
          safe('b', { capabilities: { drop: ['ALL'], add: ['NET_RAW', 'SYS_ADMIN'] } }),
        ],
      },
      'non-default capabilities (containers "a", "b" must not include "NET_RAW", "SYS_ADMIN" in securityContext.capabilities.add)',
    ],
    [
      'directories of the host',
      {
        volumes: [
          { name: 'x', hostPath: { path: '/' } },
          { name: 'y', emptyDir: {} },
        ],
      },
      'hostPath volumes (volume "x")',
    ],
    [
      'a port of the host',
      { containers: [container('a', restrictedContext, { ports: [{ containerPort: 80, hostPort: 80 }] })] },
      'hostPort (container "a" uses hostPort 80)',
    ],
    [
      'ports of the host in two containers, in the order of their text',
      {
        containers: [
          container('a', restrictedContext, { ports: [{ containerPort: 9, hostPort: 9 }] }),
          container('b', restrictedContext, { ports: [{ containerPort: 10, hostPort: 10 }] }),
        ],
      },
      'hostPort (containers "a", "b" use hostPorts 10, 9)',
    ],
    [
      'hosts of probes and hooks',
      { containers: [container('a', restrictedContext, { livenessProbe: tcp, lifecycle: { preStop: http } })] },
      'probe or lifecycle host (container "a" uses probe or lifecycle hosts "10.0.0.1", "metadata.example")',
    ],
    [
      'SELinux options of pod and container',
      {
        securityContext: { seLinuxOptions: { user: 'u', role: 'r' } },
        containers: [safe('a', { seLinuxOptions: { type: 'spc_t' } }), safe('b', { seLinuxOptions: { type: '' } })],
      },
      'seLinuxOptions (pod and container "a" set forbidden securityContext.seLinuxOptions: type "spc_t"; user may not be set; role may not be set)',
    ],
    [
      'no seccomp profile',
      { securityContext: { seccompProfile: { type: 'Unconfined' } } },
      'seccompProfile (pod must not set securityContext.seccompProfile.type to "Unconfined")',
    ],
    [
      'no AppArmor profile, by field and annotation',
      { containers: [safe('a', { appArmorProfile: { type: 'Unconfined' } })] },
      'forbidden AppArmor profiles (container "a" and annotation must not set AppArmor profile type to "Unconfined", "container.apparmor.security.beta.kubernetes.io/a="unconfined"")',
      { 'container.apparmor.security.beta.kubernetes.io/a': 'unconfined' },
    ],
    [
      'an unmasked /proc',
      { containers: [safe('a', { procMount: 'Unmasked' })] },
      'procMount (container "a" must not set securityContext.procMount to "Unmasked")',
    ],
    [
      'an unmasked /proc in a user namespace',
      { hostUsers: false, containers: [safe('a', { procMount: 'Unmasked' })] },
      '',
    ],
    [
      'unsafe sysctls',
      { securityContext: { sysctls: ['kernel.msgmax', 'net.ipv4.tcp_rmem'].map((name) => ({ name, value: '1' })) } },
      'forbidden sysctls (kernel.msgmax)',
    ],
    [
      'a Windows process of the host',
      { securityContext: { windowsOptions: { hostProcess: true } } },
      'hostProcess (pod must not set securityContext.windowsOptions.hostProcess=true)',
    ],
  ];
  for (const row of rows) check('baseline', 'latest', row);
});

describe('restricted', () => {
  const rows: readonly Row[] = [
    ['a pod that meets all standards', {}, ''],
    [
      'a plain container',
      { containers: [container('c')] },
      'allowPrivilegeEscalation != false (container "c" must set securityContext.allowPrivilegeEscalation=false), ' +
        'unrestricted capabilities (container "c" must set securityContext.capabilities.drop=["ALL"]), ' +
        'runAsNonRoot != true (pod or container "c" must set securityContext.runAsNonRoot=true), ' +
        'seccompProfile (pod or container "c" must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")',
    ],
    [
      'a plain container for Windows',
      { os: { name: 'windows' }, containers: [container('c')] },
      'runAsNonRoot != true (pod or container "c" must set securityContext.runAsNonRoot=true)',
    ],
    [
      'the context of the pod',
      {
        securityContext: { runAsNonRoot: true, seccompProfile: { type: 'Localhost', localhostProfile: 'x' } },
        containers: [container('a', { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } })],
      },
      '',
    ],
    [
      'added capabilities replace the rule of the baseline',
      { containers: [safe('a', { capabilities: { add: ['NET_BIND_SERVICE', 'SYS_ADMIN'] } })] },
      'unrestricted capabilities (container "a" must set securityContext.capabilities.drop=["ALL"]; container "a" must not include "SYS_ADMIN" in securityContext.capabilities.add)',
    ],
    [
      'root',
      {
        securityContext: { runAsUser: 0 },
        containers: [safe('a', { runAsNonRoot: false }), safe('b', { runAsUser: 0 })],
      },
      'runAsNonRoot != true (container "a" must not set securityContext.runAsNonRoot=false), runAsUser=0 (pod and container "b" must not set runAsUser=0)',
    ],
    ['root in a user namespace', { hostUsers: false, securityContext: { runAsNonRoot: false, runAsUser: 0 } }, ''],
    [
      'an unmasked /proc, even in a user namespace',
      { hostUsers: false, containers: [safe('a', { procMount: 'Unmasked' })] },
      'procMount (container "a" must not set securityContext.procMount to "Unmasked")',
    ],
    [
      'volumes of the host and of the network',
      {
        volumes: [
          { name: 'x', hostPath: { path: '/' } },
          { name: 'y', nfs: { server: 's', path: '/' } },
          { name: 'z', configMap: { name: 'c' } },
        ],
      },
      'restricted volume types (volumes "x", "y" use restricted volume types "hostPath", "nfs")',
    ],
  ];
  for (const row of rows) check('restricted', 'latest', row);
});

describe('older versions', () => {
  const unconfined = { 'seccomp.security.alpha.kubernetes.io/pod': 'unconfined' };
  const probe = {
    containers: [container('a', restrictedContext, { livenessProbe: { tcpSocket: { host: 'h', port: 1 } } })],
  };
  const sysctl = { securityContext: { sysctls: [{ name: 'net.ipv4.tcp_keepalive_time', value: '1' }] } };
  const plain = { containers: [container('c')] };
  const nonRoot = 'runAsNonRoot != true (pod or container "c" must set securityContext.runAsNonRoot=true)';
  const escalation =
    'allowPrivilegeEscalation != false (container "c" must set securityContext.allowPrivilegeEscalation=false)';
  check('baseline', 18, [
    'a seccomp annotation',
    {},
    'seccompProfile (forbidden annotation seccomp.security.alpha.kubernetes.io/pod="unconfined")',
    unconfined,
  ]);
  check('baseline', 19, ['a seccomp annotation', {}, '', unconfined]);
  check('baseline', 33, ['the host of a probe', probe, '']);
  check('baseline', 28, ['a newer sysctl', sysctl, 'forbidden sysctls (net.ipv4.tcp_keepalive_time)']);
  check('baseline', 29, ['a newer sysctl', sysctl, '']);
  check('restricted', 7, ['a plain container', plain, nonRoot]);
  check('restricted', 18, ['a plain container', plain, `${escalation}, ${nonRoot}`]);
  check('restricted', 24, [
    'a plain container for Windows',
    { os: { name: 'windows' }, ...plain },
    `${escalation}, unrestricted capabilities (container "c" must set securityContext.capabilities.drop=["ALL"]), ${nonRoot}, ` +
      'seccompProfile (pod or container "c" must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")',
  ]);
  check('restricted', 34, [
    'root in a user namespace',
    { hostUsers: false, containers: [safe('a', { runAsUser: 0 })] },
    'runAsUser=0 (container "a" must not set runAsUser=0)',
  ]);
  check('restricted', 99, ['a version of the future', { hostNetwork: true }, 'host namespaces (hostNetwork=true)']);
});
