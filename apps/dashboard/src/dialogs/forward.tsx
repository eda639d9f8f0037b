import type { ApiObject } from '@trireme/schema';
import type { Pod, Service } from '@trireme/schema/types/core/v1';
import { useState } from 'preact/hooks';
import { asRequestError, writeHost } from '../api/request.ts';
import { ForwardList } from '../frame/forwards.tsx';
import type { Kind } from '../model/kinds.ts';
import { kubectl, nameForKubectl } from '../model/operations.ts';
import { podsOf } from '../model/pods-of.ts';
import { Command } from '../parts/command.tsx';
import { Modal } from '../parts/modal.tsx';
import { kinds, refreshes, session } from '../state/cluster.ts';
import { showDialog } from '../state/overlays.ts';
import { can } from '../state/rights.ts';

interface Props {
  readonly kind: Kind;
  readonly object: ApiObject;
  /** One of its pods that runs. */
  readonly pod: Pod;
}

/** `target`: the number or the name of the port in the pod. */
function portsOf({ kind, object, pod }: Props) {
  const all =
    kind.key === 'services'
      ? ((object as Service).spec?.ports ?? []).map((each) => ({ ...each, target: each.targetPort }))
      : pod.spec.containers
          .flatMap(({ ports = [] }) => ports)
          .map((each) => ({ ...each, port: each.containerPort, target: each.containerPort }));
  return all.filter(({ protocol }) => protocol === 'TCP');
}

/** A dashboard in the cluster has only its own origin, so the host turns the answer into plain text. */
function AsText({ kind, object, pod, port }: Props & { readonly port: string }) {
  const [path, setPath] = useState('/');
  const [resource, { metadata }] = kind.key === 'services' ? ['services', object] : ['pods', pod];
  const [namespace, name] = [metadata.namespace, `${metadata.name}:${port}`];
  if (!port || !can('get', kinds.value.get(resource), { namespace, name, subresource: 'proxy' })) return null;
  const url = `./k8s/api/v1/namespaces/${namespace}/${resource}/${name}/proxy/${path.replace(/^\//, '')}`;
  return (
    <>
      <label for="path">Path</label>
      <span class="line">
        <input id="path" class="grow" value={path} onInput={({ currentTarget }) => setPath(currentTarget.value)} />
        <a class="button" href={url} target="_blank" rel="noopener noreferrer">
          Open as text
        </a>
      </span>
    </>
  );
}

export function Forward(props: Props) {
  const { kind, object } = props;
  const { namespace, name } = object.metadata;
  const ports = portsOf(props);
  const [port, setPort] = useState(`${ports[0]?.port ?? ''}`);
  const [localPort, setLocalPort] = useState('');
  const [attempt, setAttempt] = useState<{ isRunning?: true; problem?: string }>({});
  const isLocal = session.value?.login === 'none';
  const start = (event: SubmitEvent): void => {
    event.preventDefault();
    if (!isLocal) return;
    const target = ports.find((each) => each.port === Number(port))?.target ?? Number(port);
    const title = `${nameForKubectl(kind, object)}:${port}`;
    const body = { title, namespace, ...podsOf(object), port: target, localPort: Number(localPort) };
    setAttempt({ isRunning: true });
    writeHost('./forwards', { method: 'POST', body }).then(
      () => {
        refreshes.value++;
        showDialog(<ForwardList />);
      },
      (error: unknown) => setAttempt({ problem: asRequestError(error).message }),
    );
  };
  const range = { type: 'number', min: 1, max: 65_535 } as const;
  return (
    <Modal title={`Forward a port of ${name}`}>
      <form onSubmit={start}>
        <div class="modal-body">
          <p class="muted">
            {isLocal
              ? 'The port opens on 127.0.0.1 of the machine that runs trireme dashboard, for all its users.'
              : 'This dashboard runs in the cluster, so it cannot open a port on your machine. The command below does that.'}
          </p>
          <div class="form">
            <label for="port">Port</label>
            <span class="words">
              <input
                id="port"
                {...range}
                required
                value={port}
                onInput={({ currentTarget }) => setPort(currentTarget.value)}
              />
              {ports.length > 1 &&
                ports.map((each) => (
                  <button type="button" class="button" key={each.port} onClick={() => setPort(`${each.port}`)}>
                    {each.name} {each.port}
                  </button>
                ))}
            </span>
            <label for="local-port">Local port</label>
            <span>
              <input
                id="local-port"
                {...range}
                placeholder="Any"
                onInput={({ currentTarget }) => setLocalPort(currentTarget.value)}
              />
            </span>
            {!isLocal && <AsText {...props} port={port} />}
          </div>
          {attempt.problem && (
            <p class="notice failing" role="alert">
              {attempt.problem}
            </p>
          )}
          <Command text={kubectl(namespace, 'port-forward', nameForKubectl(kind, object), `${localPort}:${port}`)} />
        </div>
        {isLocal && (
          <div class="modal-foot">
            <span class="spacer" />
            <button type="submit" class="button primary" disabled={attempt.isRunning}>
              Forward
            </button>
          </div>
        )}
      </form>
    </Modal>
  );
}
