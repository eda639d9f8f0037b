import { Option } from 'commander';

/** `--http-access-log`, or its environment variable, which also reaches the agents of `up`. */
export function httpAccessLogOption(): Option {
  const description =
    'whether the log of http-proxy has a line for each request to an Ingress or a Gateway (default: off)';
  return new Option('--http-access-log <on|off>', description).choices(['on', 'off']).env('TRIREME_HTTP_ACCESS_LOG');
}
