/**
 * A strict parser of HTTP/1.1 (RFC 9112), without I/O. It refuses every message that two servers could frame differently. Only
 * `parseLooseHead` forgives some faults of answers.
 *
 * @example
 * const found = new HeadReader(plainBytes, { maxBytes: 65_536 }).read(chunk);
 * if (found) console.log(parseResponseHead(found.text, 'GET').status);
 */
export { BodyReader } from './body-reader.ts';
export { isToken, MalformedHead } from './characters.ts';
export { endToEnd, type Fields, fieldLines, fieldOf } from './fields.ts';
export { type ByteType, HeadReader, HeadTooLarge, plainBytes } from './head-reader.ts';
export {
  checkRequestParts,
  lengthOf,
  parseRequestHead,
  parseResponseHead,
  type RequestHead,
  type ResponseHead,
  responseFraming,
} from './parse-head.ts';
export { parseLooseHead } from './parse-loose-head.ts';
