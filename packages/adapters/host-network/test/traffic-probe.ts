import { mustRun, runCommand } from '@trireme/adapter-system';
import { acceptTraffic, forgetTraffic } from '../src/firewall/accept-traffic.ts';

// Runs in a network namespace of its own, with the firewalls of a machine in it. Prints what they are before, with and after
// the cluster, as JSON.
const firewalls = `
table inet filter {
  chain forward {
    type filter hook forward priority filter; policy drop;
  }
  chain input {
    type filter hook input priority filter; policy drop;
  }
}
table inet zones {
  chain filter_FORWARD {
    type filter hook forward priority filter + 10; policy accept;
    reject with icmpx admin-prohibited
  }
}
table inet open {
  chain forward {
    type filter hook forward priority filter; policy accept;
  }
}
table ip trireme-policies {
  chain forward {
    type filter hook forward priority -105; policy accept;
    ip saddr 10.244.0.9 drop
  }
}
table ip calico {
  chain filter-FORWARD {
    type filter hook forward priority filter; policy accept;
    ip saddr 10.244.0.9 drop
  }
}
table ip trireme_x {
  chain forward {
    type filter hook forward priority filter; policy drop;
  }
}
`;

const show = async (): Promise<{ iptables: string; legacy: string; nft: string }> => ({
  iptables: await mustRun('iptables', ['-S']),
  legacy: (await runCommand('iptables-legacy-save', [])).stdout.replace(/^#.*\n/gm, ''),
  nft: (await mustRun('nft', ['--stateless', 'list ruleset'])).replace(/^#.*\n/gm, ''),
});

const traffic = { name: 'abc', ranges: ['10.244.0.0/16', '10.43.1.0/24'], link: 'tr-abc' };
await acceptTraffic(traffic);
const untouched = await show();
await mustRun('nft', ['-f', '-'], { stdin: firewalls });
// As Docker does.
await mustRun('iptables', ['-P', 'FORWARD', 'DROP']);
await runCommand('iptables-legacy', ['-P', 'FORWARD', 'DROP']);
// As ufw does.
await mustRun('iptables', ['-P', 'INPUT', 'DROP']);
const before = await show();
await acceptTraffic(traffic);
const during = await show();
await acceptTraffic(traffic);
const repeated = await show();
const jump = /^-A (FORWARD -j TRIREME-\w+)$/m.exec(repeated.iptables)?.[1] ?? '';
await mustRun('iptables', ['-I', ...jump.split(' ')]);
await forgetTraffic(traffic);
await forgetTraffic(traffic);
const after = await show();

/** Adds rules to FORWARD as other programs do, lets the cluster through, and returns the targets in their order. */
async function targetsAfter(...lines: readonly string[]): Promise<string | undefined> {
  await mustRun('iptables-restore', ['--noflush'], { stdin: ['*filter', ...lines, 'COMMIT', ''].join('\n') });
  await acceptTraffic(traffic);
  return (await mustRun('iptables', ['-S', 'FORWARD'])).match(/(?<=-j )\w+/g)?.join(' ');
}
const orders = [
  await targetsAfter('-N DOCKER-USER', '-A FORWARD -j DOCKER-USER', '-A FORWARD -j REJECT'),
  await targetsAfter('-N cali-FORWARD', '-I FORWARD 3 -j cali-FORWARD'),
];
console.log(JSON.stringify({ untouched, before, during, repeated, after, orders }));
