export interface TestClusterFlags {
  readonly members: number;
  readonly nodes: number;
  readonly port?: number;
  readonly filename: readonly string[];
  readonly recursive?: boolean;
}
