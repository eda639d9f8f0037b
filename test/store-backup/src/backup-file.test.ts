import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { eventually, hasPrograms, run, start } from '@trireme/programs';
import { Decrypter, Encrypter } from 'age-encryption';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createLab, type Lab } from './lab.ts';

const encryption = `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - aesgcm: {keys: [{name: one, secret: ${Buffer.alloc(32, 7).toString('base64')}}]}
`;

describe('a backup file', () => {
  let lab: Lab;
  let server: Awaited<ReturnType<Lab['startServer']>>;
  let passphrase: string;
  let saved: Buffer;

  beforeAll(async () => {
    lab = createLab();
    lab.write('encryption.yaml', encryption);
    const flags = '--encryption-provider-config encryption.yaml --service-cidr 10.77.0.0/16 --history-retention 1h';
    server = await lab.startServer('old', `${flags} --disable-scheduler --disable-controller-manager`);
    await lab.type('kubectl --data-dir old create secret generic db --from-literal=password=abc');
    passphrase = (await lab.type('backup passphrase --data-dir old')).trim();
    lab.write('passphrase', `${passphrase}\n`);
    await lab.type('backup save saved --kubeconfig old/admin.kubeconfig');
    saved = readFileSync(lab.path('saved'));
  });
  afterAll(() => lab.close());

  it('is audited', async () => {
    const pattern = /"requestURI":"\/trireme\/v1\/backup\/contents".*"username":"kubernetes-admin"/;
    await eventually('the event', async () => pattern.exec(readFileSync(lab.path('old/logs/audit.log'), 'utf8'))?.[0]);
  });

  it('opens with a passphrase from an editor of Windows', async () => {
    lab.write('windows', `\ufeff${passphrase}\r\n\r\n`);
    expect(await lab.type('backup verify saved --passphrase-file windows')).toMatch(/is whole.*\n.*encryption\.yaml/);
  });

  it.runIf(hasPrograms('opening a backup without Trireme', 'age', 'script', 'tar'))(
    'opens with age and tar',
    async () => {
      lab.write('chosen', 'grüne Äpfel 42\n');
      await lab.type('backup save for-age --data-dir old --passphrase-file chosen');
      // age reads a passphrase only from a terminal.
      const line = 'age --decrypt --output opened.tar for-age';
      const age = start('script', ['-qec', line, '/dev/null'], { cwd: lab.path('.'), input: 'grüne Äpfel 42\n' });
      expect((await age.done).code).toBe(0);
      const { stdout } = await run('tar', ['-tf', lab.path('opened.tar')]);
      expect(stdout).toBe(`backup.json\ncluster-secrets.json\nfiles${lab.path('encryption.yaml')}\nsnapshot.db\n`);
    },
  );

  const flipped = (at: number): Buffer => Buffer.from(saved).fill((saved.at(at) ?? 0) ^ 1, at, at + 1);
  const asFormat2 = async (): Promise<Uint8Array> => {
    const [decrypter, encrypter] = [new Decrypter(), new Encrypter()];
    decrypter.addPassphrase(passphrase);
    encrypter.setPassphrase(passphrase);
    encrypter.setScryptWorkFactor(10);
    const tar = Buffer.from(await decrypter.decrypt(saved)).toString('latin1');
    return encrypter.encrypt(Buffer.from(tar.replace('"formatVersion": 1', '"formatVersion": 2'), 'latin1'));
  };
  it.each<[string, () => Uint8Array | Promise<Uint8Array>, string]>([
    ['without its last byte', () => saved.subarray(0, -1), 'cut short or damaged'],
    ['cut in its header', () => saved.subarray(0, 40), 'cut short or damaged'],
    ['with a wrong bit', () => flipped(saved.length >> 1), 'cut short or damaged'],
    ['that is none', () => Buffer.from('apiVersion: v1\nkind: List\n'), 'it is not a backup'],
    ['of a newer format', asFormat2, 'it has format 2, and this program reads format 1'],
  ])('is refused %s, and nothing is written', async (_, content, message) => {
    lab.write('bad', await content());
    expect(await lab.refusal('backup restore bad --data-dir none --passphrase-file passphrase')).toContain(message);
    expect(existsSync(lab.path('none'))).toBe(false);
  });

  it('is refused with a wrong passphrase, and for a server that runs', async () => {
    lab.write('wrong', 'guess');
    expect(await lab.refusal('backup restore saved --data-dir none --passphrase-file wrong')).toContain(
      'passphrase is wrong',
    );
    expect(await lab.refusal('backup restore saved --data-dir old --force')).toContain('a running member uses it');
  });

  it('brings the cluster back in an empty directory, with its settings', async () => {
    await server.stop();
    const before = readdirSync(lab.path('old'));
    expect(await lab.refusal('backup restore saved --data-dir old')).toContain('it has data. Nothing was changed');
    expect(readdirSync(lab.path('old'))).toEqual(before);

    rmSync(lab.path('encryption.yaml'));
    mkdirSync(lab.path('new'));
    await lab.type('backup restore saved --data-dir new --passphrase-file passphrase --config restored.yaml');
    expect(readFileSync(lab.path('restored.yaml'), 'utf8')).toContain('history-retention: 1h');
    const { port } = await lab.startServer('new', '--config restored.yaml');
    const kubectl = `kubectl --data-dir old --server https://127.0.0.1:${port}`;
    expect(await lab.type(`${kubectl} get secret db -o jsonpath={.data.password}`)).toBe('YWJj');
    const made = await lab.type(`${kubectl} create service clusterip web --tcp=80 -o json`);
    expect(JSON.parse(made).spec.clusterIP).toMatch(/^10\.77\./);
    expect(Number(JSON.parse(made).metadata.resourceVersion)).toBeGreaterThan(1_000_000_000);
    expect(await lab.type('backup passphrase --data-dir new')).toBe(`${passphrase}\n`);
  });
});
