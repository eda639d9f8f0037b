import type { SelfSubjectRulesReview } from '@trireme/schema/types/authorization/v1';
import { write } from '../api/request.ts';
import { accountsOf, type Binding, bindingKinds, permissionsOf, ruleTable } from '../model/details/permissions.ts';
import { kubectl } from '../model/operations.ts';
import { Command } from '../parts/command.tsx';
import { Failure, Loading } from '../parts/empty.tsx';
import { Drawn, useLookup } from '../parts/value.tsx';
import { refreshes, session } from '../state/cluster.ts';
import { go, namespace, route } from '../state/location.ts';
import { useLists } from '../state/use-lists.ts';
import { useLoad } from '../state/use-load.ts';

/** Every user may ask this. */
function Own() {
  const shown = namespace.value || session.value?.namespace || 'default';
  const apiVersion = 'authorization.k8s.io/v1';
  const body = { apiVersion, kind: 'SelfSubjectRulesReview', spec: { namespace: shown } };
  const { value, error } = useLoad(
    shown,
    () => write<SelfSubjectRulesReview>({ method: 'POST', path: `/apis/${apiVersion}/selfsubjectrulesreviews`, body }),
    refreshes.value,
  );
  if (!value?.status) return error ? <Failure error={error} /> : <Loading />;
  const { resourceRules, nonResourceRules, incomplete, evaluationError } = value.status;
  return (
    <>
      <h2>What you may do in {shown} now</h2>
      {(incomplete || evaluationError) && <p class="notice waiting">This list may be incomplete. {evaluationError}</p>}
      <Drawn value={ruleTable([...(resourceRules ?? []), ...(nonResourceRules ?? [])])} />
      <Command text={kubectl(shown, 'auth', 'can-i', '--list')} />
    </>
  );
}

function OfAccount({ account }: { readonly account: string }) {
  const value = useLookup(permissionsOf(account));
  return (
    <>
      {value ? <Drawn value={value} /> : <Loading />}
      <p class="muted">
        These are the roles of RBAC. A user also has the roles of the groups in its certificate or token, which the
        cluster does not store.
      </p>
    </>
  );
}

/** What an account may do. The route's filter names the account. */
export function Permissions() {
  const { filter } = route.value;
  const accounts = new Set(useLists(bindingKinds).rows.flatMap(({ object }) => accountsOf(object as Binding)));
  return (
    <div class="page">
      <h1>Permissions</h1>
      <div class="form">
        <label for="account">Account</label>
        <input
          id="account"
          list="accounts"
          placeholder="You. Or type a user, a service account or group:NAME"
          value={filter}
          onInput={({ currentTarget }) => go({ filter: currentTarget.value }, 'replace')}
        />
        <datalist id="accounts">
          {[...accounts].sort().map((account) => (
            <option key={account} value={account} />
          ))}
        </datalist>
      </div>
      <div class="stack close">{filter.trim() ? <OfAccount account={filter.trim()} /> : <Own />}</div>
    </div>
  );
}
