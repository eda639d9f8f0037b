import { type Release, type Revision, releaseType } from '@trireme/helm-releases';
import { readContent } from '@trireme/helm-releases/host';
import type { HttpTransport } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import type { Explanation } from '@trireme/why';
import { ChevronDown, ChevronRight } from 'lucide';
import { useState } from 'preact/hooks';
import { readHost } from '../../api/request.ts';
import { Unchecked, Why } from '../../drawer/why.tsx';
import { visibleText } from '../../model/format.ts';
import type { Level } from '../../model/health.ts';
import { Card } from '../../parts/card.tsx';
import { Icon } from '../../parts/icon.tsx';
import { ObjectLink } from '../../parts/object-link.tsx';
import { Status } from '../../parts/status.tsx';
import { Age } from '../../parts/text.tsx';
import { kinds, refreshes } from '../../state/cluster.ts';
import { atMs, href } from '../../state/location.ts';
import { showDialog } from '../../state/overlays.ts';
import { can } from '../../state/rights.ts';
import { type Loaded, useLoad } from '../../state/use-load.ts';
import { RevisionChanges } from './revision-changes.tsx';
import { RollBackRelease } from './roll-back-release.tsx';

interface Props {
  readonly release: Release;
  /** Reads at the moment shown. */
  readonly transport: HttpTransport;
}

/** "Deployed" says nothing about the health of the objects, so it is not green. */
export function RevisionStatus({ of: { status } }: { readonly of: Revision }) {
  const level: Level =
    status === 'failed' ? 'failing' : /^(deployed|superseded|uninstalled)$/.test(status) ? 'idle' : 'waiting';
  return <Status health={{ level, word: status.replace('-', ' ').replace(/^./, (first) => first.toUpperCase()) }} />;
}

function RevisionLine({
  release: { latest, revisions },
  revision,
  transport,
}: Props & { readonly revision: Revision }) {
  const [isOpen, setOpen] = useState(revision === latest);
  const { namespace, number, record } = revision;
  const mayRollBack =
    revision !== latest && atMs.value === undefined && can('create', kinds.value.get('secrets'), { namespace });
  return (
    <details class="comparison" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary class="line">
        <Icon of={isOpen ? ChevronDown : ChevronRight} />
        <b class="grow">Revision {number}</b>
        <span class="muted">
          <Age ms={Date.parse(record.creationTimestamp ?? '')} suffix=" ago" />
        </span>
        <span class="slot">
          <RevisionStatus of={revision} />
        </span>
      </summary>
      {isOpen && (
        <div class="revision">
          <RevisionChanges transport={transport} from={revisions[revisions.indexOf(revision) + 1]} to={revision}>
            {mayRollBack && (
              <button
                type="button"
                class="button"
                onClick={() => showDialog(<RollBackRelease from={latest} to={revision} />)}
              >
                Roll back to this
              </button>
            )}
          </RevisionChanges>
        </div>
      )}
    </details>
  );
}

function Objects({
  objects,
  explanation,
}: {
  readonly objects: readonly ApiObject[];
  readonly explanation: Explanation | undefined;
}) {
  return (
    <Card title="Objects" aside={<span class="faint">{objects.length}</span>}>
      <ul class="lines">
        {objects.map(({ apiVersion, kind, metadata: { namespace, name } }) => {
          const cause = explanation?.causes?.find(
            ({ object }) =>
              object.kind === kind && object.name === name && (object.namespace ?? namespace) === namespace,
          );
          const word = cause?.reason === 'NotFound' ? 'Missing' : cause?.state === 'failing' ? 'Failing' : 'Waiting';
          return (
            <li key={`${kind}/${namespace}/${name}`}>
              <ObjectLink to={{ apiVersion, kind, namespace, name }} class="object-link grow" />
              {cause && <Status health={{ level: cause.state, word }} />}
              <span class="faint">{visibleText(kind)}</span>
            </li>
          );
        })}
      </ul>
    </Card>
  );
}

/** The list of objects marks the others. */
const mostCauses = 3;

function Trouble({ value, error }: Loaded<Explanation>) {
  const unchecked = <Unchecked explanation={value} error={error} />;
  if (!value || value.state === 'ok') return unchecked;
  return (
    <div class="stack close">
      <h2>Health</h2>
      <Why explanation={{ ...value, causes: value.causes?.slice(0, mostCauses) }}>{null}</Why>
      {unchecked}
    </div>
  );
}

export function ReleasePage({ release, transport }: Props) {
  const { namespace, name, latest, revisions } = release;
  const content = useLoad(latest.record.uid, () => readContent(transport, latest)).value;
  const path = `./why/apis/${releaseType.apiVersion}/namespaces/${namespace}/releases/${name}`;
  const why = useLoad(
    atMs.value === undefined ? path : undefined,
    (signal) => readHost<Explanation>(path, { signal }),
    refreshes.value,
  );
  return (
    <div class="page">
      <div class="stack close">
        <p>
          <a class="muted" href={href({ filter: '' })}>
            Helm releases
          </a>
        </p>
        <div class="line">
          <h1>{name}</h1>
          <RevisionStatus of={latest} />
        </div>
        <p class="muted">
          In {namespace}
          {content && `, from the chart ${visibleText(content.chart)}`}
        </p>
      </div>
      <Trouble {...why} />
      <div class="columns">
        <Card title="Revisions">
          {revisions.map((revision) => (
            <RevisionLine key={revision.record.uid} release={release} revision={revision} transport={transport} />
          ))}
        </Card>
        {content && <Objects objects={content.objects} explanation={why.value} />}
      </div>
    </div>
  );
}
