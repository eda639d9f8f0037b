import type { ApiObject } from '@trireme/schema';
import { ingressclasses, ingresses } from '@trireme/schema/resources';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import type { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionPlugin } from '../admission.ts';
import { writesOf } from '../admission.ts';
import { newestDefault } from '../newest-default.ts';

const defaultAnnotation = 'ingressclass.kubernetes.io/is-default-class';
/** Named the class before it became a field. */
const classAnnotation = 'kubernetes.io/ingress.class';

/** Gives new Ingresses without a class the default class, if there is one. */
export function defaultIngressClass(store: ObjectStore): AdmissionPlugin {
  return {
    name: 'DefaultIngressClass',
    handles: writesOf(ingresses, 'CREATE'),
    async mutate({ object }) {
      const { spec, metadata } = object as Ingress;
      if (spec?.ingressClassName !== undefined || metadata.annotations?.[classAnnotation] !== undefined) return object;
      const name = newestDefault(
        store,
        ingressclasses,
        (one) => one.metadata.annotations?.[defaultAnnotation] === 'true',
      );
      return name === undefined ? object : ({ ...object, spec: { ...spec, ingressClassName: name } } as ApiObject);
    },
  };
}
