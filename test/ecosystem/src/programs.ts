import { traefik } from './programs/traefik.ts';
import type { Program } from './trial.ts';

// biome-ignore format: one line for each program
export const programs: readonly Program[] = [
  traefik,
];
