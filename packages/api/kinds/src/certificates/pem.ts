import { emptyBytes, fromBase64, fromUtf8, type PemBlock, pemBlocks } from '@trireme/base';

/** No blocks if the text is indented: clients in Go would find none. */
export function readablePemBlocks(text: string): readonly PemBlock[] {
  return /^-----BEGIN /m.test(text) ? pemBlocks(text) : [];
}

/** The PEM blocks in a field that holds base64. */
export function encodedPemBlocks(base64: string): readonly PemBlock[] {
  return readablePemBlocks(fromUtf8(fromBase64(base64) ?? emptyBytes));
}
