import { objectKey } from '@trireme/api-machinery';
import type { BackendTls, HttpTimeouts } from '../../routing.ts';
import { type AnnotationReader, type Format, hostName, oneOf, wholeNumber } from '../annotation-reader.ts';
import { keyPairOf, secretText } from '../secret-text.ts';

/** How requests get to the endpoints of an Ingress. */
export interface Transport {
  readonly protocol: 'h2c' | undefined;
  readonly tls: BackendTls | undefined;
  readonly timeouts: HttpTimeouts | undefined;
  readonly maxBodyBytes: number | undefined;
}

/** Timers of JavaScript take no more. */
const maxTimeoutMs = 2 ** 31 - 1;

const durationMs: Format<number> = {
  expected: 'a number of seconds above 0',
  parse: (text) => (/^[1-9]\d*s?$/.test(text) ? Math.min(Number.parseInt(text, 10) * 1000, maxTimeoutMs) : undefined),
};

const sizeBytes: Format<number> = {
  expected: 'a size such as 512k, 8m or 1g',
  parse(text) {
    const [, digits, unit = ''] = /^(\d+)([kmg]?)$/.exec(text.toLowerCase()) ?? [];
    return digits === undefined ? undefined : Number(digits) * 1024 ** ['', 'k', 'm', 'g'].indexOf(unit);
  },
};

export function readTransport(reader: AnnotationReader): Transport {
  const protocol = reader.read('backend-protocol', oneOf('HTTP', 'HTTPS', 'GRPC', 'GRPCS')) ?? 'HTTP';
  const timeouts = {
    connectMs: reader.read('proxy-connect-timeout', durationMs),
    sendSilenceMs: reader.read('proxy-send-timeout', durationMs),
    readSilenceMs: reader.read('proxy-read-timeout', durationMs),
  };
  // These values describe what the data path always does.
  for (const name of ['proxy-buffering', 'proxy-request-buffering']) reader.read(name, oneOf('off'));
  reader.read('proxy-http-version', oneOf('1.1'));
  return {
    protocol: protocol.startsWith('GRPC') ? 'h2c' : undefined,
    tls: protocol.endsWith('S') ? readBackendTls(reader.guarding('verified TLS to the pod')) : undefined,
    timeouts: Object.values(timeouts).some((each) => each !== undefined) ? timeouts : undefined,
    maxBodyBytes: reader.read('proxy-body-size', sizeBytes) || undefined,
  };
}

function readBackendTls(reader: AnnotationReader): BackendTls | undefined {
  const isOn = (name: string): boolean =>
    /^(on|true)$/.test(reader.read(name, oneOf('on', 'off', 'true', 'false')) ?? '');
  const verifies = isOn('proxy-ssl-verify');
  const secret = reader.secret('proxy-ssl-secret');
  const tls = {
    name: reader.read('proxy-ssl-name', hostName),
    sendsName: isOn('proxy-ssl-server-name'),
    pair: keyPairOf(secret),
  };
  const maxIntermediates = reader.read('proxy-ssl-verify-depth', wholeNumber) ?? 1;
  if (!verifies) return tls;
  if (!reader.peek('proxy-ssl-secret')) return reader.reject('proxy-ssl-verify', 'proxy-ssl-secret is missing');
  if (!secret) return undefined;
  const ca = secretText(secret, 'ca.crt');
  if (ca.includes('BEGIN CERTIFICATE-----')) return { ...tls, verify: { ca, maxIntermediates } };
  return reader.reject(
    'proxy-ssl-secret',
    `secret "${objectKey(secret)}" has no certificate in PEM in its key "ca.crt"`,
  );
}
