import { expect, it } from 'vitest';
import { type AddressFacts, chooseAddress, chooseSecondAddress, type LinkAddress } from './choose-address.ts';

/** 'eth0 10.0.0.2/24', with a third word for a temporary address. */
function own(...lines: readonly string[]): readonly LinkAddress[] {
  return lines.map((line) => {
    const [link = '', cidr = '', temporary] = line.split(' ');
    return { link, cidr, address: cidr.replace(/\/.*/, ''), isTemporary: temporary !== undefined };
  });
}

const [nat, lan] = ['nat0 10.0.2.15/24', 'eth0 10.0.0.2/24'];
const home = { address: '10.0.0.2', link: 'eth0' };
const booted = { home, current: home.address, hasPeers: true, defaultLinks: ['nat0'], sources: ['10.0.2.15'] };
const late = { waitedMs: 30_000 };

const cases: readonly [what: string, facts: Partial<AddressFacts>, wanted: string][] = [
  [
    'the route to the cluster',
    { ...booted, home: undefined, own: own(nat, lan), sources: ['10.0.0.2'] },
    'home 10.0.0.2',
  ],
  ['the default route', { own: own(nat, lan), defaultLinks: ['eth0', 'nat0'] }, 'home 10.0.0.2'],
  ['the first card without routes', { own: own(nat, lan) }, 'home 10.0.2.15'],
  ['only a guess without a route to its peers', { own: own(nat), hasPeers: true }, 'substitute 10.0.2.15'],
  [
    'the network of the virtual address',
    { own: own(nat, lan), defaultLinks: ['nat0'], virtualAddress: '10.0.0.50' },
    'home 10.0.0.2',
  ],
  [
    'never the virtual address',
    { own: own('eth0 10.0.0.50/32'), sources: ['10.0.0.50'], virtualAddress: '10.0.0.50', hasPeers: true },
    'wait',
  ],
  ['a single address last', { own: own('eth0 10.0.0.9/32', lan) }, 'home 10.0.0.2'],
  [
    'no bridge, tunnel or link-local address for peers',
    {
      own: own('cni0 10.244.0.1/24', 'trireme-wg 10.244.0.0/32', 'docker0 172.17.0.1/16', 'eth0 169.254.3.4/16'),
      sources: ['169.254.3.4'],
      hasPeers: true,
    },
    'wait',
  ],
  ['loopback on a single machine', { own: own('cni0 10.244.0.1/24', 'eth0 fe80::1/64') }, 'substitute 127.0.0.1'],
  ['a card as soon as it comes', { own: own(lan), current: '127.0.0.1' }, 'home 10.0.0.2'],
  ['its own card, whatever the routes', { ...booted, own: own(nat, lan) }, 'home 10.0.0.2'],
  [
    'its own address on a renamed card',
    { ...booted, own: own('eth0 10.0.2.15/24', 'eth1 10.0.0.2/24') },
    'home 10.0.0.2',
  ],
  ['the new address of its card', { ...booted, own: own(nat, 'eth0 10.1.0.7/24') }, 'home 10.1.0.7'],
  ['no other card at once', { ...booted, own: own(nat) }, 'wait'],
  ['another card after a while', { ...booted, ...late, own: own(nat) }, 'substitute 10.0.2.15'],
  ['the same substitute without waiting', { ...booted, own: own(nat), current: '10.0.2.15' }, 'substitute 10.0.2.15'],
  ['its own card again', { ...booted, own: own(nat, lan), current: '10.0.2.15' }, 'home 10.0.0.2'],
  [
    'its address while the cable is out',
    { ...booted, ...late, own: own(nat), hasHomeAddress: true },
    'substitute 10.0.0.2',
  ],
  ['never loopback with peers', { ...booted, ...late }, 'wait'],
  ['the card of its certificate', { ...booted, home: { address: '10.0.0.2' }, own: own(nat, lan) }, 'home 10.0.0.2'],
  ['the network of its certificate', { ...booted, home: { address: '10.0.0.9' }, own: own(nat, lan) }, 'home 10.0.0.2'],
  [
    'a card instead of the bridge in its certificate',
    { home: { address: '172.17.0.1' }, current: '172.17.0.1', own: own('docker0 172.17.0.1/16', lan) },
    'home 10.0.0.2',
  ],
  ['IPv4 before IPv6', { own: own('eth0 fd00::2/64', 'eth1 10.0.0.2/24'), defaultLinks: ['eth0'] }, 'home 10.0.0.2'],
  ['no IPv6 address that comes before DHCP', { ...booted, own: own('eth0 fd00::2/64') }, 'wait'],
  [
    'a lasting IPv6 address for a cluster of IPv6',
    { own: own(lan, 'eth0 fd00::7/64 temporary', 'eth0 fd00::2/64'), sources: ['fd00::7'] },
    'home fd00::2',
  ],
  ['no family in which it cannot listen', { own: own('eth0 fd00::2/64'), families: ['IPv4'] }, 'substitute 127.0.0.1'],
];

it.each(cases)('a part takes %s', (_, facts, wanted) => {
  const none = { own: [], defaultLinks: [], sources: [], hasPeers: false, waitedMs: 0 };
  const choice = chooseAddress({ ...none, families: ['IPv4', 'IPv6'], ...facts });
  expect(choice.type === 'wait' ? 'wait' : `${choice.type} ${choice.address}`).toBe(wanted);
});

it.each([
  [own(lan, 'eth0 fe80::2/64', 'cni0 fd10::1/64'), undefined, undefined],
  [own('nat0 fd02::2/64', lan, 'eth0 fd00::2/64'), 'fd02::2', 'fd00::2'],
  [own(lan, 'eth1 fd02::2/64'), undefined, 'fd02::2'],
  [own(lan, 'eth0 fd00::3/64', 'eth0 fd00::2/64'), 'fd00::2', 'fd00::2'],
])('the second address of a node, case %#', (addresses, current, wanted) => {
  expect(chooseSecondAddress(addresses, { first: '10.0.0.2', family: 'IPv6', current })).toBe(wanted);
});
