import { argoCd } from './programs/argo-cd.ts';
import { calico } from './programs/calico.ts';
import { certManager } from './programs/cert-manager.ts';
import { cilium } from './programs/cilium.ts';
import { cloudNativePg } from './programs/cloudnative-pg.ts';
import { criDockerd, crio, existingContainerd } from './programs/cri-runtimes.ts';
import { crun } from './programs/crun.ts';
import { csiHostPath } from './programs/csi-host-path.ts';
import { csiNfs } from './programs/csi-nfs.ts';
import { cdiPrograms, genericDevicePlugin } from './programs/device-plugins.ts';
import { dockerPrograms } from './programs/docker.ts';
import { flannel } from './programs/flannel.ts';
import { gatewayConformance } from './programs/gateway-conformance.ts';
import { gatewayDefinitionsProgram } from './programs/gateway-definitions.ts';
import { h2spec } from './programs/h2spec.ts';
import { ingressAnnotations } from './programs/ingress-annotations.ts';
import { kubePrometheusStack } from './programs/kube-prometheus-stack.ts';
import { kubeProxy } from './programs/kube-proxy.ts';
import { kubeadm } from './programs/kubeadm.ts';
import { legoPrograms } from './programs/lego.ts';
import { postgresBackups } from './programs/postgres-backups.ts';
import { registryPrograms } from './programs/registries.ts';
import { storageTests } from './programs/storage-tests.ts';
import { traefik } from './programs/traefik.ts';
import { velero } from './programs/velero.ts';
import type { Program } from './trial.ts';

// biome-ignore format: one line for each program
export const programs: readonly Program[] = [
  argoCd,
  calico,
  certManager,
  cilium,
  cloudNativePg,
  criDockerd,
  crio,
  crun,
  csiHostPath,
  csiNfs,
  ...dockerPrograms,
  existingContainerd,
  flannel,
  gatewayConformance,
  gatewayDefinitionsProgram,
  h2spec,
  ingressAnnotations,
  kubePrometheusStack,
  kubeadm,
  kubeProxy,
  ...legoPrograms,
  storageTests,
  traefik,
  velero,
  genericDevicePlugin,
  ...cdiPrograms,
  ...postgresBackups,
  ...registryPrograms,
];
