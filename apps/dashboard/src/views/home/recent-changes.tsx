import { History } from 'lucide';
import { readChanges } from '../../api/changes.ts';
import { authorText, isNoise, targetOfChange, verbOf } from '../../model/changes.ts';
import { isoTime } from '../../model/route.ts';
import { Card } from '../../parts/card.tsx';
import { ChangeIcon, Summary } from '../../parts/change.tsx';
import { Empty, Failure, Loading, Warning } from '../../parts/empty.tsx';
import { Age, Name } from '../../parts/text.tsx';
import { freshness } from '../../state/cluster.ts';
import { atMs, href, namespace, toObject, toView } from '../../state/location.ts';
import { useLoad } from '../../state/use-load.ts';

const most = 7;

/** What people and pipelines changed last. */
export function RecentChanges() {
  const query = {
    namespace: namespace.value || undefined,
    until: isoTime(atMs.value),
    hideStatus: true,
    hideComponents: true,
    objects: true,
  };
  const { value: feed, error } = useLoad(
    namespace.value,
    (signal) => readChanges(query, 3 * most, signal),
    freshness.value,
  );
  const value = feed?.items.filter((change) => !isNoise(change)).slice(0, most);
  return (
    <Card title="Recent changes" aside={<a href={href(toView('timeline'))}>Timeline</a>}>
      <Warning text={feed?.warning} />
      {error && <Failure error={error} />}
      {!value && !error && <Loading />}
      {value?.length === 0 && <Empty icon={History} title="No recent changes that you may see" />}
      <ol class="feed">
        {value?.map((change) => (
          <li key={change.revision}>
            <ChangeIcon change={change} />
            <a href={href(toObject(targetOfChange(change), change.type === 'updated' ? 'history' : 'overview'))}>
              <span class="line">
                <b class="object-link">
                  <Name text={change.name} />
                </b>
                <span class="faint clip grow">{change.kind}</span>
                <span class="faint">
                  <Age ms={Date.parse(change.time)} suffix=" ago" />
                </span>
              </span>
              <span class="field-change muted clip">
                {verbOf(change)} by {authorText(change.author)}
              </span>
              <Summary change={change} />
            </a>
          </li>
        ))}
      </ol>
    </Card>
  );
}
