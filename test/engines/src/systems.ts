import { join } from 'node:path';
import { hourMs } from '@trireme/base';
import { imagePackages } from '@trireme/dev-cluster';
import { cached, debianMirror, outputOf } from '@trireme/ecosystem';

const suite = 'trixie';

async function install(name: string, target: string, options: readonly string[]): Promise<string> {
  const directory = await cached(name, [suite, options], async (into) => {
    const args = ['--variant=apt', ...options, suite, join(into, target), await debianMirror()];
    // In a mount namespace, so that an interrupted installation leaves no mounts.
    await outputOf('unshare', ['--mount', 'mmdebstrap', ...args], { timeoutMs: hourMs });
  });
  return join(directory, target);
}

/** A directory with Debian, both engines and the user `ada`. It has no Node.js. */
export function systemWithEngines(): Promise<string> {
  const engines = 'docker.io docker-cli docker-buildx podman crun netavark aardvark-dns passt uidmap catatonit';
  const forDirectNodes = 'containerd runc containernetworking-plugins nftables iptables conntrack iproute2 kmod';
  return install('a system with Docker and Podman', 'root', [
    `--include=${engines} ${forDirectNodes} busybox-static ca-certificates libatomic1 tini curl socat procps mount passwd`,
    '--customize-hook=chroot "$1" useradd --create-home --groups docker ada',
  ]);
}

/** An archive that stands in for Debian's official image. Its apt installs from a directory, because the engines reach no mirror. */
export function baseArchive(): Promise<string> {
  const packages = Object.values(imagePackages).join(' ');
  const hooks = [
    'rm -f "$1"/var/cache/apt/archives/*.deb',
    `APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get install -y --download-only --no-install-recommends ${packages}`,
    'mkdir "$1/debs" && cd "$1/debs" && mv ../var/cache/apt/archives/*.deb . && dpkg-scanpackages . >Packages',
    'echo "deb [trusted=yes] file:/debs ./" >"$1/etc/apt/sources.list"',
  ];
  // The official image has the packages of priority "required" too.
  const options = ['--variant=minbase', ...hooks.map((hook) => `--customize-hook=${hook}`)];
  return install('a base image of Debian', 'base.tar', options);
}
