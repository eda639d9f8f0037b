import { doesNotMatch, equal, match, notEqual } from 'node:assert/strict';
import { baseImage } from '@trireme/dev-cluster';
import type { Rig } from './rig.ts';
import { blocksOf, followTutorial, untilPrinted } from './tutorial.ts';

/** Returns a text if it was skipped. */
export type Stage = (rig: Rig) => Promise<unknown>;

const kubectl = './trireme kubectl';
const curl = 'curl -fsS --max-time 10';
const inApp = `${kubectl} exec deploy/app --`;
const write = (file: string, text: string): string => `cat >${file} <<'END'\n${text}\nEND\n`;

const dockerfile = `FROM scratch
COPY busybox /bin/busybox
RUN ["/bin/busybox", "--install", "-s", "/bin"]
COPY index.html /www/
CMD ["sh", "-c", "echo started; trap 'echo stopped >>/data/ends; exit' TERM; httpd -f -p 8080 -h /www & wait"]`;

const manifests = `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec:
      nodeSelector: {kubernetes.io/hostname: node-2}
      containers:
        - name: app
          image: app
          imagePullPolicy: IfNotPresent
          resources: {limits: {memory: 64Mi}}
          volumeMounts: [{name: data, mountPath: /data}, {name: files, mountPath: /www/files}]
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data}}
        - {name: files, hostPath: {path: /shared/files}}`;

async function refuses({ laptop }: Rig, line: string, pattern: RegExp): Promise<void> {
  const { code, stdout, stderr } = await laptop.run(line);
  notEqual(code, 0, line);
  match(stderr + stdout, pattern);
}

async function nothingIsLeft({ laptop, engine }: Rig): Promise<void> {
  const networks = `${engine} network ls -q --filter label=dev.trireme.cluster`;
  equal(await laptop.type(`${engine} ps -aq; ${engine} volume ls -q; ${networks}; ls .trireme`), '');
  await untilPrinted(laptop, "pgrep -af 'trireme[.]mjs' || true", /^$/);
}

async function appWorks({ laptop }: Rig): Promise<void> {
  await untilPrinted(laptop, `${inApp} cat /data/kept`, /^kept/);
  for (const port of [80, 9000]) await untilPrinted(laptop, `${curl} localhost:${port}`, /^version/);
  await untilPrinted(laptop, `${curl} localhost:5001/v2/_catalog`, /"app"/);
}

export const tutorialStage: Readonly<Record<string, Stage>> = {
  async 'the tutorial'(rig) {
    await followTutorial(rig.laptop);
    await nothingIsLeft(rig);
  },
};

/** Each continues with the cluster of the one before it. */
export const furtherStages: Readonly<Record<string, Stage>> = {
  async 'a refused up leaves nothing'(rig) {
    await refuses(rig, 'mkdir -p unshared; ./trireme up --mount unshared', /share the directory/);
    await refuses(rig, 'touch /var/tmp/here; ./trireme up --mount /var/tmp', /sees other files in \/var\/tmp/);
    await refuses(rig, `./trireme up --driver ${rig.engine === 'docker' ? 'podman' : 'docker'}`, /is not installed/);
    await nothingIsLeft(rig);
  },
  async 'build and load'({ laptop, engine }) {
    await laptop.type('mkdir -p app /shared/files; head -c 20000000 /dev/urandom >/shared/files/large');
    await laptop.type('./trireme up --members 1 --registry --mount /shared/files');
    await laptop.type(`cd app; cp /bin/busybox .\n${write('Dockerfile', dockerfile)}${write('app.yaml', manifests)}`);
    await laptop.type(`cd app; echo version 1 >index.html; ${engine} build -t app . && ../trireme load app`);
    await laptop.type(`${kubectl} apply -f app/app.yaml; ${kubectl} rollout status deploy/app --timeout=5m`);
  },
  async 'logs, exec, limits, DNS, history and the dashboard'({ laptop }) {
    await untilPrinted(laptop, `${kubectl} logs deploy/app`, /started/);
    await laptop.type(`echo kept | ${kubectl} exec -i deploy/app -- tee /data/kept`);
    const limit = 'cat /sys/fs/cgroup/memory.max || cat /sys/fs/cgroup/memory/memory.limit_in_bytes';
    equal(Number(await laptop.type(`${inApp} sh -c '${limit}'`)), 64 << 20);
    await laptop.type(`${inApp} nc -w 5 kubernetes.default.svc.cluster.local 443`);
    await untilPrinted(laptop, `${kubectl} top pods`, /^app-/m);
    match(await laptop.type('./trireme logs containerd --node 2'), /level=/);
    doesNotMatch((await laptop.run('./trireme check security')).stdout, /FAIL.*node-/);
    match(await laptop.type('./trireme history deploy/app'), /created/i);
    await laptop.type('BROWSER=true ./trireme dashboard >dashboard.log 2>&1 & echo $! >dashboard.pid');
    await untilPrinted(laptop, `${curl} -Lb '' "$(grep -om1 'http://[^ ]*' dashboard.log)"`, /<html/);
    await laptop.type('kill $(cat dashboard.pid)');
  },
  async 'LoadBalancers and Ingresses, only on the loopback'({ laptop, machine }) {
    await laptop.type('busybox httpd -f -p 127.0.0.1:9000 >/dev/null 2>&1 & echo $! >other.pid');
    await laptop.type(`${kubectl} expose deploy/app --type=LoadBalancer --port=9000 --target-port=8080`);
    await untilPrinted(laptop, './trireme status || true', /port 9000 is in use/);
    await laptop.type(`kill $(cat other.pid); ${kubectl} create ingress app --rule='/*=app:9000'`);
    for (const url of ['localhost:9000', 'localhost', '-k https://localhost'])
      await untilPrinted(laptop, `${curl} ${url}`, /^version 1/);
    match(await laptop.type(`${kubectl} get --raw /api/v1/namespaces/default/services/app:9000/proxy/`), /^version 1/);
    await laptop.type('curl -fsS localhost:9000/files/large | cmp - /shared/files/large');
    for (const box of [laptop, machine()]) equal(await box.type('ss -Hltn not src 127.0.0.1 and not sport 53'), '');
  },
  async 'the registry'({ laptop, engine }) {
    match(await laptop.type(`${kubectl} -n kube-public get cm local-registry-hosting -o yaml`), /"localhost:5001"/);
    const push = engine === 'podman' ? 'podman push --tls-verify=false' : 'docker push';
    await laptop.type(
      `echo version 2 >app/index.html; ${engine} build -t localhost:5001/app app; ${push} localhost:5001/app`,
    );
    await laptop.type(`${kubectl} set image deploy/app app=localhost:5001/app`);
    await untilPrinted(laptop, `${curl} localhost`, /^version 2/);
  },
  async 'Tilt deploys a changed file'({ laptop, engine }) {
    if (engine !== 'docker' || (await laptop.run('test -x /shared/tilt')).code !== 0) return 'needs Docker and tilt';
    const tiltfile = blocksOf('guides/developer-loop.md').find(({ language }) => language === 'python')?.text ?? '';
    await laptop.type(`./trireme kubeconfig --merge\n${write('app/Tiltfile', tiltfile)}`);
    await laptop.type(
      'cd app; TILT_DISABLE_ANALYTICS=1 /shared/tilt up --stream >../tilt.log 2>&1 & echo $! >../tilt.pid',
    );
    for (const version of ['version 3', 'version 4']) {
      await laptop.type(`echo ${version} >app/index.html`);
      await untilPrinted(laptop, `${curl} localhost`, new RegExp(version));
    }
    return void (await laptop.type('kill $(cat tilt.pid)'));
  },
  async 'pods outlive the keeper'(rig) {
    const startOfPod = () => untilPrinted(rig.laptop, `${inApp} cut -d' ' -f22 /proc/1/stat`, /\d/);
    await untilPrinted(rig.laptop, `${kubectl} get pods -o name`, /^\S+\n$/);
    const before = await startOfPod();
    await rig.laptop.type(`kill -9 $(./trireme status | awk '$1 == "up" { print $3 }')`);
    await appWorks(rig);
    equal(await startOfPod(), before);
  },
  async "the cluster heals after a power cut of the engine's machine"(rig) {
    await rig.restartMachine(() => refuses(rig, './trireme up', /does not answer.*Start the engine/));
    await appWorks(rig);
  },
  async 'a second cluster, which then loses a node and a volume'(rig) {
    const { laptop, engine } = rig;
    await laptop.type('./trireme up --name two --members 1');
    await laptop.type(`${kubectl} --name two create ingress app --rule='/*=app:80'`);
    const spare = `./trireme status --name two | awk '/port 80 is in use/ { print $3 }'`;
    await untilPrinted(laptop, `curl -s -o /dev/null -w "%{http_code}" $(${spare})`, /503/);
    const volumes = `${engine} volume ls -q --filter label=dev.trireme.cluster=two`;
    await laptop.type('./trireme node remove node-2 --name two');
    await untilPrinted(laptop, volumes, /^\S+node-1\n$/);
    await laptop.type(`./trireme down --name two; ${engine} volume rm $(${volumes})`);
    await refuses(rig, './trireme up --name two', /no longer has its volume/);
    await laptop.type('./trireme down --purge --name two');
  },
  async 'down stops pods in order, and up continues'(rig) {
    await rig.laptop.type(`${inApp} rm -f /data/ends`);
    // The cluster keeps its engine.
    const elsewhere = 'DOCKER_HOST=unix:///shared/none CONTAINER_HOST=unix:///shared/none';
    doesNotMatch(await rig.laptop.type(`${elsewhere} ./trireme down 2>&1`), /Failed|Killed/);
    equal(await rig.laptop.type(`${rig.engine} ps -aq`), '');
    await rig.laptop.type(`${elsewhere} ./trireme up`);
    await appWorks(rig);
    equal(await rig.laptop.type(`${inApp} cat /data/ends`), 'stopped\n');
    await rig.laptop.type('./trireme down --purge');
    await nothingIsLeft(rig);
  },
  async 'nodes get their Node.js from an image, as on a Mac'(rig) {
    const { laptop, engine } = rig;
    const recipe = write('other/Dockerfile', `FROM ${baseImage}\nCOPY node /usr/local/bin/node`);
    await laptop.type(`mkdir -p other; cp .trireme/.programs/*/node other\n${recipe}`);
    await laptop.type(`${engine} build -t docker.io/library/node:${process.versions.node}-slim other`);
    const program = 'export TRIREME_ROOT=$(echo ~/.trireme/.programs/*); other/node $TRIREME_ROOT/dist/trireme.mjs';
    notEqual(await laptop.type(`${program} node image`), await laptop.type('./trireme node image'));
    await laptop.type(`${program} up --members 1 --nodes 1; ./trireme down --purge`);
    await nothingIsLeft(rig);
  },
  async 'Podman without root says that it lacks cgroup v2'({ machine, engine }) {
    if (engine !== 'podman') return 'needs Podman';
    await machine().type('ln -sf /shared/trireme .; echo export TRIREME_DRIVER=podman >.env');
    if ((await machine().run('test -f /sys/fs/cgroup/cgroup.controllers')).code === 0) return 'needs cgroup v1';
    return match((await machine().run('./trireme up')).stderr, /without root it needs cgroup v2/);
  },
};
