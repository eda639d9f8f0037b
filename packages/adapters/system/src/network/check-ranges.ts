import { CodedError, cidrsOverlap, ipFamilyOf, parseCidr, splitRanges } from '@trireme/base';

/** Throws if the ranges of pods and Services overlap, or if Services have a family that pods do not have. */
export function checkRanges(podCidr: string, serviceCidr: string): void {
  const [pods, services] = [podCidr, serviceCidr].map(splitRanges) as [readonly string[], readonly string[]];
  const given = `--pod-cidr ${podCidr} and --service-cidr ${serviceCidr}`;
  if (pods.some((pod) => services.some((service) => cidrsOverlap(parseCidr(pod), parseCidr(service)))))
    throw new CodedError('overlap', `create a cluster: ${given} overlap. Choose ranges that do not overlap`);
  const families = pods.map(ipFamilyOf);
  if (services.some((service, i) => ipFamilyOf(service) !== families[i]))
    throw new CodedError('families', `create a cluster: ${given} differ in their IP families. Give both the same ones`);
}
