import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundledProgram, eventually, freePorts, hasPrograms, run, start, startEtcd } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';

describe.skipIf(!hasPrograms('servers on an existing etcd', 'etcd', 'etcdctl'))('servers on an existing etcd', () => {
  it('form a cluster, rotate keys, and refuse what needs the store', async () => {
    const root = mkdtempSync(join(tmpdir(), 'trireme-on-etcd-'));
    onTestFinished(() => rmSync(root, { recursive: true, force: true }));
    const etcd = await startEtcd(join(root, 'etcd'));
    onTestFinished(() => etcd.stop());
    const [a, b, c, peer] = await freePorts(4);
    const program = bundledProgram();
    const env = { TRIREME_HOME: join(root, 'home'), TRIREME_EGRESS: 'off', ETCDCTL_API: '3' };
    const argsOf = (words: string, name: string) => [
      program,
      ...words.replace(/^\S+/, `$& --data-dir ${join(root, name)}`).split(' '),
    ];
    const keep = (words: string, name: string) => {
      const running = start(process.execPath, argsOf(words, name), { env });
      onTestFinished(async () => void (await running.stop()));
      return running;
    };
    const trireme = async (words: string, name = 'a'): Promise<string> => {
      const args = words.startsWith('kubectl')
        ? argsOf(words, name)
        : [program, ...words.split(' '), '--data-dir', join(root, name)];
      const { stdout, stderr, code } = await run(process.execPath, args, { env });
      return `${stdout}${stderr}exit ${code}`;
    };
    const prints = (words: string, wanted: RegExp, name = 'a') =>
      eventually(words, async () => {
        const text = await trireme(words, name);
        expect(text).toMatch(wanted);
        return text;
      });
    const etcdctl = async (words: string) =>
      (await run('etcdctl', ['--endpoints', etcd.endpoint, ...words.split(' ')], { env })).stdout;
    const own = (name: string, port: number | undefined) =>
      `server --name ${name} --listen 127.0.0.1:${port} --peer-listen 127.0.0.1:${peer}`;
    const server = (name: string, port: number | undefined) =>
      `${own(name, port)} --etcd-servers ${etcd.endpoint} --etcd-prefix /shop`;

    await etcdctl('put /registry/namespaces/default k8s');
    expect(await trireme(`${own('a', a)} --etcd-servers ${etcd.endpoint}`)).toMatch(/kube-apiserver.*\nexit 1/);
    void keep(server('a', a), 'a');
    const tokens = (await prints('token', /exit 0/)).match(/(?<=echo )\S+/g) ?? [];
    const joining = (at: number) => `--join 127.0.0.1:${a} --token ${tokens[at]}`;
    expect(await trireme(server('c', c), 'c')).toMatch(/holds another cluster.*\nexit 1/);
    expect(await trireme(`${own('c', c)} ${joining(0)}`, 'c')).toMatch(/Give --etcd-servers.*\nexit 1/);
    const second = keep(`${server('b', b)} ${joining(0)}`, 'b');
    void keep(
      `agent --runtime simulated --node-name n1 --node-ip 127.0.0.1 --kubelet-port 0 --log-dir ${root}/logs ${joining(1)}`,
      'n1',
    );

    await prints('kubectl create secret generic s --from-literal=k=very-secret', /created/, 'b');
    await prints('kubectl create deployment web --image=web --replicas=2', /created/);
    await prints('kubectl get deployment web', /2\/2/, 'b');
    expect(await etcdctl('get /shop/registry/core/secrets/default/s')).toMatch(/k8s:enc:/);
    // The first round of compaction has noted its revision.
    expect(await etcdctl('get compact_rev_key')).not.toBe('');
    await prints(
      'status',
      /^a .* ready .*\n^b .* ready .*\n[\s\S]*^http:\S+ +healthy +yes[\s\S]*^n1 +Ready[\s\S]*exit 0/m,
    );
    expect(await trireme('kubectl get --raw /metrics')).toMatch(/^trireme_etcd_up\{.*\} 1$/m);

    await prints('certificate rotate-ca --overlap 1s', /exit 0/);
    await prints('certificate status', /No rotation is under way/);
    // The command ends when all Secrets have the new key.
    await prints('encryption rotate', /exit 0/);
    await prints('kubectl get secret s -o jsonpath={.data.k}', new RegExp(btoa('very-secret')), 'b');
    expect(await trireme(`backup save ${root}/backup`)).toMatch(/etcdctl snapshot save.*\nexit 1/);
    expect(await trireme('recover --yes')).toMatch(/etcdctl.*\nexit 1/);

    await prints('member remove b', /exit 0/);
    expect((await second.done).stderr).toContain('was removed');
    expect(await trireme(own('b', b), 'b')).toMatch(/its data is in an etcd.*\nexit 1/);
    await etcd.stop();
    await prints('status', /Error: etcd .*etcdctl endpoint health[\s\S]*exit 1/);
  });
});
