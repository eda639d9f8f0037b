import { getOwn } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import type { CertificateSigningRequest } from '@trireme/schema/types/certificates/v1';
import type { ConfigMap, Secret } from '@trireme/schema/types/core/v1';
import { conditionsOf } from '../health.ts';
import { lastApplied, sizeText } from '../secrets.ts';
import { certificateIn, describeIngress, describeNetworkPolicy, describeService } from './network.ts';
import { describeAccount, describeBinding, describeRole } from './permissions.ts';
import { describeClaim, describeLimits, describeNamespace, describeNode, describeQuota } from './resources.ts';
import { type Description, fields, fold, general, lines, link, table, type Value, words } from './value.ts';
import { describeCronJob, describePod, describeTemplate, describeWorkload } from './workloads.ts';

/** The drawer shows the `data` of ConfigMaps and Secrets itself. */
const byType: Readonly<Record<string, (object: never) => Description>> = {
  'v1 ConfigMap': ({ data: _, binaryData = {}, ...rest }: ConfigMap) => ({
    sections: {
      'Binary data': table(Object.entries(binaryData).map(([Key, value]) => ({ Key, Size: sizeText(value) }))),
    },
    rest,
  }),
  'v1 Secret': ({ metadata: { namespace, name }, data, immutable }: Secret) => ({
    sections: { Certificate: data?.['tls.crt'] && certificateIn(namespace, name) },
    rest: { immutable },
  }),
  'v1 LimitRange': describeLimits,
  'v1 Namespace': describeNamespace,
  'v1 Node': describeNode,
  'v1 PersistentVolumeClaim': describeClaim,
  'v1 Pod': describePod,
  'v1 PodTemplate': describeTemplate,
  'v1 ReplicationController': describeWorkload,
  'v1 ResourceQuota': describeQuota,
  'v1 Service': describeService,
  'v1 ServiceAccount': describeAccount,
  'apps/v1 DaemonSet': describeWorkload,
  'apps/v1 Deployment': describeWorkload,
  'apps/v1 ReplicaSet': describeWorkload,
  'apps/v1 StatefulSet': describeWorkload,
  'batch/v1 CronJob': describeCronJob,
  'batch/v1 Job': describeWorkload,
  'certificates.k8s.io/v1 CertificateSigningRequest': (rest: CertificateSigningRequest) => {
    const path = `/apis/${rest.apiVersion}/certificatesigningrequests/${encodeURIComponent(rest.metadata.name)}`;
    return { sections: { Request: { type: 'certificate', path, hosts: [] } }, rest };
  },
  'networking.k8s.io/v1 Ingress': describeIngress,
  'networking.k8s.io/v1 NetworkPolicy': describeNetworkPolicy,
  'rbac.authorization.k8s.io/v1 ClusterRole': describeRole,
  'rbac.authorization.k8s.io/v1 ClusterRoleBinding': describeBinding,
  'rbac.authorization.k8s.io/v1 Role': describeRole,
  'rbac.authorization.k8s.io/v1 RoleBinding': describeBinding,
};

function conditionTable(object: ApiObject): Value {
  const rows = conditionsOf(object).map(({ type, status, reason, message, lastTransitionTime, ...rest }) => ({
    main: {
      Type: type,
      Status: general(status),
      Reason: lines([reason, message].map((each) => (typeof each === 'string' ? each : general(each)))),
      Since: general(lastTransitionTime),
    },
    more: general(rest) && { type, ...rest },
  }));
  return lines([table(rows.map(({ main }) => main)), fold('More', general(rows.flatMap(({ more }) => more || [])))]);
}

function metadataOf({ apiVersion, metadata }: ApiObject): Value {
  const { name, namespace, labels, annotations, creationTimestamp, ownerReferences, ...others } = metadata;
  const { managedFields: _, uid, resourceVersion, generation, generateName, ...rest } = others;
  const { [lastApplied]: __, ...notes } = annotations ?? {};
  const named = {
    Created: general(creationTimestamp),
    Owners: lines(
      ownerReferences?.map(({ kind, name, apiVersion }) => words([kind, link(kind, name, { apiVersion })])),
    ),
    Labels: general(labels, 'labels'),
    Annotations: Object.keys(notes).length > 0 ? general(notes, 'annotations') : undefined,
  };
  const rare = { apiVersion, uid, resourceVersion, generation, generateName, ownerReferences };
  return lines([fields(named, rest), fold('More', general(rare))]);
}

/** All of an object, by the titles of its sections. A field that no section of its kind takes is drawn as it is. */
export function describe(object: ApiObject): Description['sections'] {
  const { sections, rest = object } = getOwn(byType, `${object.apiVersion} ${object.kind}`)?.(object as never) ?? {};
  const { apiVersion, kind, metadata, spec, status, ...others } = rest as Record<string, unknown>;
  const known = new Set<unknown>(conditionsOf(object));
  const reported = status as { readonly conditions: readonly unknown[] };
  return {
    ...sections,
    Conditions: conditionTable(object),
    Fields: general(others),
    Spec: general(spec),
    Status: general(
      known.size > 0 ? { ...reported, conditions: reported.conditions.filter((each) => !known.has(each)) } : status,
    ),
    Metadata: metadataOf(object),
  };
}
