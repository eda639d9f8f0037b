import { createPrivateKey, createPublicKey, randomBytes } from 'node:crypto';
import { CodedError, ipFamilyOf } from '@trireme/base';
import type { WireGuard, WireGuardLink } from '@trireme/ports';
import { iproute, type ShownLink, withPrefix } from './iproute.ts';
import { runTool, type ToolDeps, toolError } from './run-tool.ts';
import { createTunnels } from './tunnels.ts';

/** A new private key, in base64 as `wg genkey` prints it. */
export function newWireGuardKey(): string {
  return randomBytes(32).toString('base64');
}

/** PKCS #8 for X25519 (RFC 8410), up to the 32 bytes of the key. */
const pkcs8Prefix = Buffer.from('302e020100300506032b656e04220420', 'hex');

export function wireGuardPublicKey(privateKey: string): string {
  const key = Buffer.concat([pkcs8Prefix, Buffer.from(privateKey, 'base64')]);
  const publicKey = createPublicKey(createPrivateKey({ key, format: 'der', type: 'pkcs8' }));
  return publicKey.export({ format: 'der', type: 'spki' }).subarray(-32).toString('base64');
}

/** Implements `WireGuard` with the programs ip and wg. */
export function createWireGuard(deps: ToolDeps, privateKey: () => Promise<string>): WireGuard {
  return {
    async replace(link) {
      const { device, mtu, addresses } = link;
      await ensureWireGuardDevice(deps, device);
      // The key is never an argument. wg opens its input by name, which works for a pipe but not for Node's socket.
      const configure = ['sh', '-c', 'cat | wg syncconf "$0" /dev/stdin', device];
      const result = await runTool(deps, configure, configuration(link, await privateKey()));
      if (result.code !== 0) throw toolError('wg-failed', `set the peers of ${device}`, ['wg', 'syncconf'], result);
      const lines = [
        `link set ${device} mtu ${mtu} up`,
        ...addresses.map(
          (each) => `address replace ${withPrefix(each)} dev ${device}${ipFamilyOf(each) === 'IPv6' ? ' nodad' : ''}`,
        ),
      ];
      await iproute(deps, `start ${device} at UDP port ${link.port}`, ['ip', '-batch', '-'], {
        stdin: `${lines.join('\n')}\n`,
      });
    },
    // wireguard-go ends when its device is deleted.
    remove: createTunnels(deps).remove,
  };
}

function configuration({ port, peers }: WireGuardLink, privateKey: string): string {
  const sections = peers.map(
    ({ publicKey, endpoint, ranges }) =>
      `[Peer]\nPublicKey = ${publicKey}\nEndpoint = ${endpoint}\nAllowedIPs = ${ranges.join(', ')}\n`,
  );
  return `[Interface]\nPrivateKey = ${privateKey}\nListenPort = ${port}\n${sections.join('')}`;
}

/** Creates the device in the kernel, or with wireguard-go if the kernel cannot. Throws 'no-wireguard' if neither works. */
export async function ensureWireGuardDevice(deps: ToolDeps, device: string): Promise<void> {
  const show = ['ip', '-j', 'link', 'show', 'dev', device];
  const [present] = await iproute<ShownLink>(deps, `read ${device}`, show, { tolerates: /does not exist/ });
  if (present) return;
  const kernel = await runTool(deps, ['ip', 'link', 'add', device, 'type', 'wireguard']);
  if (kernel.code === 0) return;
  // It stays in the background. With LOG_LEVEL it would keep its output open.
  const program = await runTool(deps, ['env', 'LOG_LEVEL=', 'wireguard-go', device]);
  if (program.code === 0)
    return deps.logger.log('info', 'the kernel has no WireGuard; using wireguard-go, which is slower');
  const why = program.code === 127 ? 'is not installed' : `failed: ${program.stdout.trim() || program.stderr}`;
  throw new CodedError(
    'no-wireguard',
    `create ${device}: the kernel refuses it (${kernel.stderr}), and wireguard-go ${why}. Install the kernel module wireguard, or wireguard-go`,
  );
}
