/**
 * Checks whether a machine can be a server and a node, and installs the system packages that it lacks.
 *
 * @example
 * import { checkHost, formatFindings, portsOfRoles } from '@trireme/machine/host-check';
 *
 * const findings = await checkHost({ node: true, ports: portsOfRoles({ server: true, node: true }), dataDir: '/var/lib/trireme' });
 * console.log(formatFindings(findings.filter(({ status }) => status === 'obstacle')));
 */

export { type Finding, formatFindings } from './finding.ts';
export { portsOfRoles } from './host-needs.ts';
export { installRclone } from './install-rclone.ts';
export { checkHost } from './judge-machine.ts';
export { checkContainerHost, installPackages, installTestPackages } from './system-packages.ts';
