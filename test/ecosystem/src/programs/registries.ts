import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { eventually, freePorts, start } from '@trireme/programs';
import { type Cluster, startCluster } from '../cluster.ts';
import { writeImage } from '../image.ts';
import { outputOf } from '../output-of.ts';
import { debianPackages } from '../sources/debian.ts';
import { needPrograms, type Program, type Trial } from '../trial.ts';

const password = 'p@ss: "word"';
/** bcrypt of `password`. */
const passwordFile = 'ann:$2b$04$b0oak3YrSxK6P4k6ZWIHvuC9BdkPPTLvY.DmZKDbhtqsQWbTScYt6\n';

/** Debian's docker-registry on the machine's loopback, filled by Podman. The formats of containerd's files depend on its version. */
function registries(name: string, suite: string): Program {
  return {
    name,
    version: `containerd of ${suite}`,
    async run(trial) {
      needPrograms('podman', 'docker-registry', 'openssl');
      const containerd = join(await debianPackages({ suite, packages: ['containerd'] }), 'usr/bin');
      const { directory } = trial;
      const podmanEnv = await fillPodman(directory);
      const [plain = 0, secure = 0] = await freePorts(2);
      await startRegistries(trial, plain, secure);
      for (const repository of ['shop', 'hub/library/shop', 'team/any', 'team/private'])
        await outputOf('podman', ['push', '--tls-verify=false', 'shop:1', `127.0.0.1:${plain}/${repository}:1`], {
          env: podmanEnv,
        });
      const cluster = await startCluster(trial, { env: { PATH: `${containerd}${delimiter}${process.env.PATH}` } });
      const set = (settings: object): Promise<string> => {
        writeFileSync(join(directory, 'registries.yaml'), JSON.stringify(settings));
        return cluster.trireme(['registries', 'set', join(directory, 'registries.yaml')]);
      };
      const { runs, fails } = podsIn(cluster);
      const [local, guarded] = [`localhost:${plain}`, `localhost:${secure}`];

      await trial.check("a registry on the machine's loopback serves pods once the settings name it", async () => {
        await fails(`${local}/shop:1`, /registries set/);
        assert.match(await set({ mirrors: { [local]: null } }), /node-1 +applied/);
        await runs(`${local}/shop:1`);
      });
      const tls = { ca_file: 'tls.crt', cert_file: 'tls.crt', key_file: 'tls.key' };
      const auth = { username: 'ann', password };
      await trial.check('a registry with its own CA, client certificates and a password serves pods', async () => {
        await set({ mirrors: { [guarded]: { endpoint: [`https://${guarded}`] } } });
        await fails(`${guarded}/team/private:1`, /ca_file/);
        await set({ configs: { [guarded]: { tls } } });
        await fails(`${guarded}/team/private:1`, /credentials/);
        assert.doesNotMatch(await set({ configs: { [guarded]: { tls, auth } } }), /p@ss/);
        await runs(`${guarded}/team/private:1`);
      });
      await trial.check('mirrors serve Docker Hub below a prefix, and all other registries', async () => {
        const mirrors = {
          'docker.io': { endpoint: [`https://${guarded}`], rewrite: { '(.*)': 'hub/$1' }, fallback: false },
          '*': { endpoint: [`http://${local}`] },
        };
        await set({ mirrors, configs: { [guarded]: { tls, auth } } });
        await runs('shop:1');
        await runs('registry.example/team/any:1');
      });
      await trial.check('the registry is out of reach after the settings are removed', async () => {
        await cluster.trireme('registries remove');
        await fails(`${local}/shop:1`, /connection refused/);
      });
      await trial.check('trireme load takes an image from Podman, under the name that the user gives', async () => {
        await outputOf('podman', ['tag', 'shop:1', 'built:2'], { env: podmanEnv });
        assert.match(await cluster.trireme('load built:2', { env: podmanEnv }), /^docker.io\/library\/built:2$/m);
        await runs('built:2', 'Never');
        await assert.rejects(cluster.trireme('load lost:1', { env: podmanEnv }), /find the image lost:1.*podman says/);
      });
    },
  };
}

export const registryPrograms = [registries('registries', 'bookworm'), registries('registries-containerd-2', 'sid')];

/** Gives Podman a storage of its own with the image localhost/shop:1. Returns the variables that select it. */
async function fillPodman(directory: string): Promise<Readonly<Record<string, string>>> {
  const storage = `[storage]\ndriver = "vfs"\ngraphroot = "${directory}/podman"\nrunroot = "${directory}/run"\n`;
  writeFileSync(join(directory, 'storage.conf'), storage);
  writeFileSync(join(directory, 'containers.conf'), `[engine]\ntmp_dir = "${directory}/tmp"\nevents_logger = "none"\n`);
  const env = {
    CONTAINERS_STORAGE_CONF: join(directory, 'storage.conf'),
    CONTAINERS_CONF: join(directory, 'containers.conf'),
  };
  const archive = await writeImage({ name: 'localhost/shop:1', shell: true, command: ['sleep', '3600'] }, directory);
  await outputOf('podman', ['load', '--input', archive], { env });
  return env;
}

/** Two servers for one storage: one with plain HTTP, and one that asks for a client certificate and a password. */
async function startRegistries(trial: Trial, plain: number, secure: number): Promise<void> {
  const file = (name: string): string => join(trial.directory, name);
  const [certificate, key] = [file('tls.crt'), file('tls.key')];
  const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost';
  await outputOf('openssl', [...request.split(' '), '-keyout', key, '-out', certificate]);
  writeFileSync(file('passwords'), passwordFile);
  const guards = { tls: { certificate, key, clientcas: [certificate] } };
  const auth = { htpasswd: { realm: 'test', path: file('passwords') } };
  for (const settings of [
    { http: { addr: `127.0.0.1:${plain}` } },
    { http: { addr: `127.0.0.1:${secure}`, ...guards }, auth },
  ]) {
    writeFileSync(
      file('registry.yaml'),
      JSON.stringify({ version: '0.1', storage: { filesystem: { rootdirectory: file('images') } }, ...settings }),
    );
    const server = start('docker-registry', ['serve', file('registry.yaml')]);
    trial.defer(() => server.stop());
    await eventually('the registry listens', async () => server.errors().includes('listening on') || undefined);
  }
}

function podsIn({ kubectl, trireme, until }: Cluster) {
  let count = 0;
  const create = async (image: string, policy = 'Always'): Promise<string> => {
    const name = `pull-${++count}`;
    await kubectl(`run ${name} --image=${image} --image-pull-policy=${policy}`);
    return `pod/${name}`;
  };
  return {
    runs: async (image: string, policy?: string) => until('condition=Ready', await create(image, policy)),
    async fails(image: string, advice: RegExp) {
      const pod = await create(image);
      await until('jsonpath={.status.containerStatuses[0].state.waiting.reason}=ImagePullBackOff', pod);
      assert.match(await trireme(`why ${pod}`).catch(String), advice);
      await kubectl(`delete ${pod} --wait=false`);
    },
  };
}
