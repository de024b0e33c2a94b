// For each line "PORT WAITING JOBS": fills a queue up to WAITING jobs, adds JOBS one by one and JOBS in bulks, and works
// off as many as it has added. Answers "rates ADD BULK WORK", in thousand jobs a second.
import { createInterface } from 'node:readline';
import { Queue, Worker } from 'bullmq';

const AT_ONCE = 50;
const BULK = 500;
const job = { name: 'mail', data: { to: 'user@example.org', text: 'v'.repeat(100) } };

async function rate(jobs, action) {
  const began = performance.now();
  await action();
  return jobs / (performance.now() - began);
}

function add(queue, jobs) {
  let left = jobs;
  return Promise.all(Array.from({ length: AT_ONCE }, async () => {
    while (left-- > 0) await queue.add(job.name, job.data);
  }));
}

async function addBulk(queue, jobs) {
  for (let left = jobs; left > 0; left -= BULK) await queue.addBulk(Array(Math.min(left, BULK)).fill(job));
}

function work(worker, jobs) {
  let left = jobs;
  return new Promise((done, failed) => {
    worker.on('completed', () => --left || done()).on('error', failed).run().catch(failed);
  });
}

for await (const line of createInterface({ input: process.stdin })) {
  const [port, waiting, jobs] = line.split(' ').map(Number);
  const connection = { host: '127.0.0.1', port, retryStrategy: () => null };
  const queue = new Queue('mails', { connection });
  const worker = new Worker('mails', async () => 'sent', { connection, concurrency: AT_ONCE, autorun: false });
  await worker.waitUntilReady();
  await addBulk(queue, waiting - await queue.getWaitingCount());
  const rates = [
    await rate(jobs, () => add(queue, jobs)),
    await rate(jobs, () => addBulk(queue, jobs)),
    await rate(2 * jobs, () => work(worker, 2 * jobs)),
  ];
  await worker.close();
  await queue.close();
  console.log(`rates ${rates.join(' ')}`);
}
