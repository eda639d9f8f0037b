/** The move of one machine, its way back, and its end. */
export { finalize } from './finalize.ts';
export { moveIn } from './move-in.ts';
export { findOldInstallation } from './old-service.ts';
export { checkUndo, undo } from './undo.ts';
