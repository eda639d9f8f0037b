/** The name of the command that a worker thread of `http-proxy` runs. */
export const checkPasswordsCommand = 'http-proxy-passwords';

export interface HttpProxyOptions {
  /** The node's directory. `down` finds the processes of a cluster by it. */
  readonly directory: string;
  readonly nodeIp: string;
  /** The path of the Unix socket at which the process takes its routing. */
  readonly socket: string;
  /** Identifies the program and the settings of the proxy that started the process. */
  readonly revision: string;
  /** The threads that serve requests. Default 1. */
  readonly httpThreads?: number | undefined;
}
