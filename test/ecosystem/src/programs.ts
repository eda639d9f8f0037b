import { argoCd } from './programs/argo-cd.ts';
import { cloudNativePg } from './programs/cloudnative-pg.ts';
import { traefik } from './programs/traefik.ts';
import type { Program } from './trial.ts';

// biome-ignore format: one line for each program
export const programs: readonly Program[] = [
  argoCd,
  cloudNativePg,
  traefik,
];
