export interface FirewallPort {
  readonly port: number;
  /** For a range that begins at `port`. */
  readonly lastPort?: number;
  readonly protocol: 'tcp' | 'udp';
}

export interface PortRange {
  readonly first: number;
  readonly last: number;
  /** Absent: both. */
  readonly protocol?: string | undefined;
}

/** An active firewall, and the ports that it allows for at least some other machines. */
export type Firewall =
  | { readonly name: 'ufw'; readonly allowed: readonly PortRange[] }
  /** `zone`: that of the link with the default route. */
  | { readonly name: 'firewalld'; readonly allowed: readonly PortRange[]; readonly zone: string };

export const allPorts: PortRange = { first: 1, last: 65_535 };

/** '6443/tcp', '17000-17999/tcp' */
export function portText({ port, lastPort, protocol }: FirewallPort): string {
  return `${port}${lastPort ? `-${lastPort}` : ''}/${protocol}`;
}

/** '6443', '17000:17999' */
export function ufwPorts({ port, lastPort }: FirewallPort): string {
  return lastPort ? `${port}:${lastPort}` : String(port);
}

/** Parses ports as both firewalls print them: '22', '80,443/tcp', '6000:6007/udp', '6000-6007/udp'. Other texts give none. */
export function parsePorts(text: string): readonly PortRange[] {
  const [, list, protocol] = /^(\d[\d,:-]*)(?:\/(\w+))?$/.exec(text) ?? [];
  return (list?.split(',') ?? []).map((range) => {
    const [first = 0, last = first] = range.split(/[:-]/).map(Number);
    return { first, last, protocol };
  });
}

export function closedPorts<Port extends FirewallPort>({ allowed }: Firewall, ports: readonly Port[]): readonly Port[] {
  return ports.filter(
    ({ port, lastPort = port, protocol }) =>
      !allowed.some(
        (range) => range.first <= port && lastPort <= range.last && (range.protocol ?? protocol) === protocol,
      ),
  );
}

/** The command line with which a user opens the ports. */
export function openingCommand(firewall: Firewall, ports: readonly FirewallPort[]): string {
  if (firewall.name === 'firewalld') {
    const flags = ports.map((port) => `--add-port=${portText(port)}`).join(' ');
    return `firewall-cmd --permanent --zone=${firewall.zone} ${flags} && firewall-cmd --reload`;
  }
  return [...Map.groupBy(ports, ({ protocol }) => protocol)]
    .map(([protocol, group]) => `ufw allow ${group.map(ufwPorts).join(',')}/${protocol}`)
    .join(' && ');
}
