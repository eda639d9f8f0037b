import { StatusError } from '@trireme/api-machinery';
import { isUninstalled, type Release } from '@trireme/helm-releases';
import { listReleases } from '@trireme/helm-releases/host';
import { findUninstalls, transportAt } from '@trireme/history-client/host';
import { ShipWheel } from 'lucide';
import { RequestError } from '../../api/request.ts';
import { ports } from '../../api/transport.ts';
import { Undelete } from '../../dialogs/undelete.tsx';
import { Card } from '../../parts/card.tsx';
import { Empty, Failure, Loading } from '../../parts/empty.tsx';
import { Icon } from '../../parts/icon.tsx';
import { Age, Name } from '../../parts/text.tsx';
import { freshness, hasHistory, kinds } from '../../state/cluster.ts';
import { atMs, href, namespace, route, toRelease } from '../../state/location.ts';
import { showDialog } from '../../state/overlays.ts';
import { can } from '../../state/rights.ts';
import { useLoad } from '../../state/use-load.ts';
import { ReleasePage, RevisionStatus } from './release.tsx';

const keyOf = (release: Pick<Release, 'namespace' | 'name'>): string => `${release.namespace}/${release.name}`;

const Title = ({ of }: { readonly of: Pick<Release, 'namespace' | 'name'> }) => (
  <>
    <Icon of={ShipWheel} />
    <Name text={of.name} />
    <span class="faint clip">{of.namespace}</span>
  </>
);

function Uninstalled({ releases }: { readonly releases: readonly Release[] }) {
  const installed = releases.filter(({ latest }) => !isUninstalled(latest)).map(keyOf);
  const { value = [], error } = useLoad(
    namespace.value,
    () => findUninstalls(ports.transport, { namespace: namespace.value || undefined }),
    installed.join(),
  );
  const gone = value.filter(
    (each) => !installed.includes(keyOf(each)) && each === value.find((other) => keyOf(other) === keyOf(each)),
  );
  if (error) return <p class="notice waiting">Uninstalled releases are unknown: {error.message}</p>;
  if (gone.length === 0) return null;
  return (
    <Card title="Uninstalled">
      <ul class="lines">
        {gone.map((each) => (
          <li key={keyOf(each)}>
            <span class="object-link grow">
              <Title of={each} />
            </span>
            <span class="muted roomy-only">{each.start.author?.user}</span>
            <span class="muted">
              <Age ms={Date.parse(each.start.time)} suffix=" ago" />
            </span>
            {can('create', kinds.value.get('secrets'), { namespace: each.namespace }) && (
              <button
                type="button"
                class="button"
                onClick={() => showDialog(<Undelete kind="release" target={each} />)}
              >
                Restore
              </button>
            )}
          </li>
        ))}
      </ul>
    </Card>
  );
}

/** The releases of Helm, or the one that the route's filter names as 'NAMESPACE/NAME'. */
export function Releases() {
  const [own, name] = route.value.filter.split('/');
  const place = (name ? own : namespace.value) || undefined;
  const transport =
    atMs.value === undefined
      ? ports.transport
      : transportAt(ports.transport, { at: new Date(atMs.value).toISOString() });
  const { value: releases, error } = useLoad(
    `${place}/${name}/${atMs.value}`,
    () =>
      listReleases(transport, { namespace: place, name }).catch((cause: unknown) => {
        throw cause instanceof StatusError ? new RequestError(cause.status.code ?? 0, cause.message) : cause;
      }),
    freshness.value,
  );
  if (!releases) return error ? <Failure error={error} /> : <Loading />;
  if (name && releases[0]) return <ReleasePage release={releases[0]} transport={transport} />;
  if (name)
    return (
      <Empty icon={ShipWheel} title={`The release ${name} does not exist`}>
        <a class="button" href={href({ filter: '' })}>
          Show all releases
        </a>
      </Empty>
    );
  return (
    <div class="page">
      <h1>Helm releases</h1>
      <Card title="Releases" aside={<span class="faint">{releases.length}</span>}>
        <ul class="lines">
          {releases.length === 0 && <li class="muted">Helm has no release in {place ?? 'this cluster'}.</li>}
          {releases.map(({ latest }) => (
            <li key={latest.record.uid}>
              <a class="object-link grow" href={href(toRelease(latest))}>
                <Title of={latest} />
              </a>
              <span class="muted slot roomy-only">Revision {latest.number}</span>
              <span class="muted slot roomy-only">
                <Age ms={latest.modifiedMs} suffix=" ago" />
              </span>
              <span class="slot long">
                <RevisionStatus of={latest} />
              </span>
            </li>
          ))}
        </ul>
      </Card>
      {hasHistory.value && atMs.value === undefined && <Uninstalled releases={releases} />}
    </div>
  );
}
