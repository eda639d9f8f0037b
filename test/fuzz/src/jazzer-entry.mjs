// Jazzer.js accepts only a file of JavaScript.
export { fuzz } from './fuzz-process.ts';
