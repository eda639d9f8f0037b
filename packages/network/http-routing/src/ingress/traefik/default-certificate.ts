import { secrets } from '@trireme/schema/resources';
import type { ServerCertificate } from '../../routing.ts';
import type { RoutingView } from '../../routing-source.ts';
import { objectName } from '../annotation-reader.ts';
import { servesClass } from '../our-class.ts';
import { keyPairOf } from '../secret-text.ts';
import { defaultsOf, tlsstores } from './kinds.ts';
import { readSpec, type SpecReader } from './spec-reader.ts';

/** Returns the name of the Secret. */
export function readTlsStore(spec: SpecReader): string | undefined {
  spec.ignore(...spec.names.filter((name) => name !== 'defaultCertificate'));
  return spec.child('defaultCertificate').read('secretName', objectName);
}

/** The certificate of the TLSStore 'default', for hosts without their own. As in Traefik, two such stores cancel each other. */
export function defaultCertificate(view: RoutingView): ServerCertificate['pair'] {
  const [store, twin] = servesClass('traefik', view) ? defaultsOf(tlsstores, view) : [];
  if (!store || twin) return undefined;
  const name = readSpec(store, { reject: () => undefined, ignore: () => undefined }, readTlsStore);
  return name ? keyPairOf(view.get(secrets, name, store.metadata.namespace)) : undefined;
}
