// For each line "JOBS PORT...": runs one instance of an application at each port. An instance adds its share of the
// jobs one by one, and works on the common queue. Answers "rate RATE", in thousand jobs a second.
import { createInterface } from 'node:readline';
import { Queue, Worker } from 'bullmq';

async function instance(port) {
  const connection = { host: '127.0.0.1', port, retryStrategy: () => null };
  const queue = new Queue('mails', { connection, defaultJobOptions: { removeOnComplete: true } });
  const worker = new Worker('mails', async () => 'sent', { connection, concurrency: 10 });
  await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]);
  return { queue, worker };
}

async function add(queue, jobs) {
  for (let n = 0; n < jobs; n++) await queue.add('mail', { n });
}

for await (const line of createInterface({ input: process.stdin })) {
  const [asked, ...ports] = line.split(' ').map(Number);
  const share = Math.ceil(asked / ports.length);
  const jobs = share * ports.length;
  const instances = await Promise.all(ports.map(instance));
  const { promise: allDone, resolve, reject } = Promise.withResolvers();
  let left = jobs;
  for (const { worker } of instances) worker.on('completed', () => --left || resolve()).on('error', reject);
  const began = performance.now();
  await Promise.all([allDone, ...instances.map(({ queue }) => add(queue, share))]);
  const rate = jobs / (performance.now() - began);
  await Promise.all(instances.flatMap(({ queue, worker }) => [worker.close(), queue.close()]));
  console.log(`rate ${rate}`);
}
