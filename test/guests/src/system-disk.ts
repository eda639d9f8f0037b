import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { hourMs } from '@trireme/base';
import { cached, debianMirror, outputOf } from '@trireme/ecosystem';

export const suite = 'bookworm';
export const routerAddress = '10.0.0.254';
/** The account that types the commands of a guide. It may use sudo. */
export const user = 'ada';

const packages = [
  'systemd-sysv udev dbus kmod libnss-myhostname e2fsprogs procps openssh-server sudo ca-certificates',
  // `setup` would install these, but a guest reaches no mirror.
  'libatomic1 containerd runc containernetworking-plugins nftables iptables conntrack iproute2 busybox-static restic rsync',
  'drbd-utils lvm2 wireguard-tools sqlite3',
].join(' ');

const files = {
  'etc/environment': 'TRIREME_EGRESS=off',
  'etc/fstab': '/dev/ubda / ext4 defaults,noinit_itable 0 0\nnas /mnt/nas hostfs defaults 0 0',
  'etc/hosts': '127.0.0.1 localhost',
  'etc/resolv.conf': `nameserver ${routerAddress}`,
  'etc/ssh/sshd_config.d/guest.conf': 'UsePAM no\nKexAlgorithms curve25519-sha256',
  'etc/sudoers.d/guest': `Defaults env_file=/etc/environment\n${user} ALL=(ALL) NOPASSWD: ALL`,
  // The console is a file of the real machine, so it keeps the journal of a guest that hangs or loses its disk.
  'etc/systemd/journald.conf.d/guest.conf': '[Journal]\nForwardToConsole=yes\nStorage=persistent',
  'etc/systemd/network/card.network':
    '[Match]\nName=vec0\n[Network]\nDHCP=ipv4\nLinkLocalAddressing=no\nIPv6AcceptRA=no',
  // Without a router, the boot goes on after this time instead of two minutes.
  'etc/systemd/system/systemd-networkd-wait-online.service.d/guest.conf':
    '[Service]\nExecStart=\nExecStart=/lib/systemd/systemd-networkd-wait-online --timeout=20',
};

const maskedUnits = ['getty.target', 'timers.target'];

/** Installs Debian. The result has the disk `system.img`, and the SSH key `key` of `user`. */
export function buildSystemDisk(): Promise<string> {
  return cached('the system of the guests', [suite, packages, files, maskedUnits, prepare], async (directory) => {
    const root = join(directory, 'root');
    const write = (path: string, text: string): void => {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text);
    };
    // In a mount namespace, so that an interrupted installation leaves no mounts.
    const install = ['mmdebstrap', '--variant=minbase', `--include=${packages}`, suite, root, await debianMirror()];
    await outputOf('unshare', ['--mount', ...install], { timeoutMs: hourMs });
    for (const [path, text] of Object.entries(files)) write(path, `${text}\n`);
    for (const unit of maskedUnits) symlinkSync('/dev/null', join(root, 'etc/systemd/system', unit));
    // Each guest gets its name from the kernel's command line, and makes its ID at the first boot.
    rmSync(join(root, 'etc/hostname'));
    write('etc/machine-id', '');
    mkdirSync(join(root, 'mnt/nas'));
    await outputOf('chroot', [root, 'sh', '-ec', prepare]);
    await outputOf('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', user, '-f', join(directory, 'key')]);
    write(`home/${user}/.ssh/authorized_keys`, readFileSync(join(directory, 'key.pub'), 'utf8'));
    await outputOf('mke2fs', ['-q', '-t', 'ext4', '-d', root, join(directory, 'system.img'), '16G']);
    rmSync(root, { recursive: true });
  });
}

const prepare = `useradd --create-home --shell /bin/bash --password '*' ${user}
ln -s /mnt/nas/download/trireme /home/${user}/trireme
systemctl enable systemd-networkd`;
