import { type Bytes, utf8, utf8Length } from '@trireme/base';
import { encodeFields, Reader } from '@trireme/base/protobuf';
import type { EncryptedKey } from '@trireme/ports';

/** A value with the encrypted key that decrypts it: the message EncryptedObject of Kubernetes' KMS API, version 2. */
export interface EncryptedObject {
  readonly data: Bytes;
  readonly key: EncryptedKey;
  /** True: each value has a key of its own, derived from this one. False: the key itself encrypted the value. */
  readonly isSeed: boolean;
}

const maxKeyBytes = 1024;
const maxAnnotationBytes = 32 * 1024;

export function encodeEncryptedObject({ data, key, isSeed }: EncryptedObject): Bytes {
  const annotations = Object.entries(key.annotations).map(
    ([name, value]) =>
      [
        4,
        encodeFields([
          [1, utf8(name)],
          [2, value],
        ]),
      ] as const,
  );
  return encodeFields([[1, data], [2, utf8(key.keyId)], [3, key.ciphertext], ...annotations, [5, isSeed ? 1 : 0]]);
}

/** Throws upstream's errors for invalid messages. */
export function decodeEncryptedObject(bytes: Bytes): EncryptedObject {
  const reader = new Reader(bytes);
  let data: Bytes = new Uint8Array(0);
  let keyId = '';
  let ciphertext: Bytes = new Uint8Array(0);
  let sourceType = 0;
  const annotations: Record<string, Bytes> = {};
  while (reader.at < reader.end) {
    const tag = reader.tag();
    if (tag === 0x0a) data = reader.bytes();
    else if (tag === 0x12) keyId = reader.text();
    else if (tag === 0x1a) ciphertext = reader.bytes();
    else if (tag === 0x22) Object.assign(annotations, reader.nested(readEntry));
    else if (tag === 0x28) sourceType = reader.int32();
    else reader.skip(tag & 7);
  }
  if (sourceType !== 0 && sourceType !== 1) throw new Error(`unknown encryptedDEKSourceType: ${sourceType}`);
  if (data.length === 0) throw new Error('encrypted data is empty');
  const key = { ciphertext, keyId, annotations };
  checkEncryptedKey(key);
  return { data, key, isSeed: sourceType === 1 };
}

/** Throws if a key service returned something that cannot be stored. */
export function checkEncryptedKey({ ciphertext, keyId, annotations }: EncryptedKey): void {
  const source = 'failed to validate encrypted DEK source: encrypted DEK source is';
  if (ciphertext.length === 0) throw new Error(`${source} empty`);
  if (ciphertext.length > maxKeyBytes)
    throw new Error(`${source} ${ciphertext.length} bytes, which exceeds the max size of ${maxKeyBytes}`);
  const problem = keyIdProblem(keyId);
  if (problem) throw new Error(`failed to validate key id: ${problem}`);
  let sizeBytes = 0;
  for (const [name, value] of Object.entries(annotations)) sizeBytes += utf8Length(name) + value.length;
  if (sizeBytes > maxAnnotationBytes)
    throw new Error(
      `failed to validate annotations: total size of annotations is ${sizeBytes}, which exceeds the max size of ${maxAnnotationBytes}`,
    );
}

export function keyIdProblem(keyId: string): string | undefined {
  const sizeBytes = utf8Length(keyId);
  if (sizeBytes === 0) return 'keyID is empty';
  return sizeBytes > maxKeyBytes
    ? `keyID is ${sizeBytes} bytes, which exceeds the max size of ${maxKeyBytes}`
    : undefined;
}

function readEntry(reader: Reader): Readonly<Record<string, Bytes>> {
  let name = '';
  let value: Bytes = new Uint8Array(0);
  while (reader.at < reader.end) {
    const tag = reader.tag();
    if (tag === 0x0a) name = reader.text();
    else if (tag === 0x12) value = reader.bytes();
    else reader.skip(tag & 7);
  }
  return { [name]: value };
}
