// npm run faults: injects faults into whole machines, or into members of the store.
if (process.argv[2] === 'machines') await import('./machines/cli.ts');
else if (process.argv[2] === 'robustness') await import('./robustness/cli.ts');
else await import('./members-cli.ts');

export {};
