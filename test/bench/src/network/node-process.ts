import { once } from 'node:events';
import { invariant } from '@trireme/base';
import { measureIngress } from './measure-ingress.ts';
import { measureServices } from './measure-services.ts';
import type { NodeJob, NodeMessage, Results } from './node-job.ts';
import { startTestbed } from './testbed.ts';

invariant(process.pid === 1, 'this program replaces the packet filter, so it runs only in namespaces of its own');
process.once('disconnect', () => process.exit());
const send = (message: NodeMessage): void => void process.send?.(message);
const [job] = (await once(process, 'message')) as [NodeJob];
const testbed = await startTestbed(job);
const all: Results[] = [];
if (job.only.includes('ingress')) all.push(await measureIngress(testbed, job, send));
if (job.only.includes('services')) all.push(await measureServices(testbed, job, send));
await testbed.workshop.close();
send({ rows: all.flatMap(({ rows }) => rows), figures: all.flatMap(({ figures }) => figures) });
