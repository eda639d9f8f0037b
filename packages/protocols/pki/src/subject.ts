import {
  AttributeTypeAndValue,
  AttributeValue,
  GeneralName,
  Name,
  RelativeDistinguishedName,
} from '@peculiar/asn1-x509';

/** The subject of a certificate. For Kubernetes the common name is the user, and the organizations are the groups. */
export interface Subject {
  readonly commonName: string;
  readonly organizations?: readonly string[];
}

/** The names for which a certificate is valid besides its subject. Servers have host names and addresses. */
export interface AlternativeNames {
  readonly dns?: readonly string[];
  readonly ips?: readonly string[];
  readonly emails?: readonly string[];
  readonly uris?: readonly string[];
}

const commonNameOid = '2.5.4.3';
const organizationOid = '2.5.4.10';

export function nameOf(subject: Subject): Name {
  const part = (type: string, text: string): RelativeDistinguishedName =>
    new RelativeDistinguishedName([
      new AttributeTypeAndValue({ type, value: new AttributeValue({ utf8String: text }) }),
    ]);
  return new Name([
    ...(subject.organizations ?? []).map((organization) => part(organizationOid, organization)),
    part(commonNameOid, subject.commonName),
  ]);
}

export function subjectOf(name: Name): Subject {
  let commonName = '';
  const organizations: string[] = [];
  for (const relative of name) {
    for (const { type, value } of relative) {
      if (type === commonNameOid) commonName = value.toString();
      if (type === organizationOid) organizations.push(value.toString());
    }
  }
  return { commonName, organizations };
}

export function generalNames(names: AlternativeNames): GeneralName[] {
  return [
    ...(names.dns ?? []).map((dNSName) => new GeneralName({ dNSName })),
    ...(names.ips ?? []).map((iPAddress) => new GeneralName({ iPAddress })),
    ...(names.emails ?? []).map((rfc822Name) => new GeneralName({ rfc822Name })),
    ...(names.uris ?? []).map((uri) => new GeneralName({ uniformResourceIdentifier: uri })),
  ];
}

export function alternativeNamesOf(names: Iterable<GeneralName>): AlternativeNames {
  const all = [...names];
  return {
    dns: all.flatMap(({ dNSName }) => dNSName ?? []),
    ips: all.flatMap(({ iPAddress }) => iPAddress ?? []),
    emails: all.flatMap(({ rfc822Name }) => rfc822Name ?? []),
    uris: all.flatMap(({ uniformResourceIdentifier }) => uniformResourceIdentifier ?? []),
  };
}
