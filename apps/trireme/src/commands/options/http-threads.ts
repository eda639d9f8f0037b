import { Option } from 'commander';
import { integerIn } from './numbers.ts';

/** `--http-threads`, or its environment variable, which also reaches the agents of `up`. */
export function httpThreadsOption(): Option {
  return new Option('--http-threads <count>', 'how many threads serve Ingresses and Gateways (default: 1)')
    .argParser(integerIn(1, 64))
    .env('TRIREME_HTTP_THREADS');
}
