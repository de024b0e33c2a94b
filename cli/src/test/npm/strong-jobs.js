// A BullMQ producer and a worker at each replica, on strong keys or at near hubs:
//
//     node strong-jobs.js QUEUE JOBS FAULTS PORT…
//
// For each fault it prints `fault` while jobs run, and expects a line when the fault is over.

import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const name = process.argv[2];
const [jobs, faults, ...ports] = process.argv.slice(3).map(Number);
const healed = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const errors = [];
const added = new Map(); // the number of each acknowledged job, by its id
const runs = new Map(); // the numbers with which each job ran, by its id

const patience = setTimeout(() => {
  assert.fail(`no progress: ${added.size} added, ${runs.size} run; ${errors.slice(-3)}`);
}, 120_000);

// Shorter than BullMQ's defaults, so that the test does not wait for a minute after each fault.
const recovery = { lockDuration: 2000, stalledInterval: 500, runRetryDelay: 100, drainDelay: 1, maxStalledCount: 100 };
const at = (port) => ({ connection: { host: '127.0.0.1', port, retryStrategy: () => 100 } });

async function run(job) {
  runs.set(job.id, [...(runs.get(job.id) ?? []), job.data.number]);
  patience.refresh();
}

const queues = ports.map((port) => new Queue(name, at(port)));
const workers = ports.map((port) => new Worker(name, run, { ...at(port), concurrency: 10, ...(faults && recovery) }));
const completed = ports.map(() => 0);
workers.forEach((worker, index) => worker.on('completed', () => completed[index]++));
[...queues, ...workers].forEach((each) => each.on('error', (error) => errors.push(error.message)));
await Promise.all(workers.map((worker) => worker.waitUntilReady()));

async function add(queue, number) {
  let job;
  while (!job) {
    job = await queue.add('job', { number }).catch((error) => {
      errors.push(error.message);
      return pause(100);
    });
  }
  assert(!added.has(job.id), `two jobs have the id ${job.id}`);
  added.set(job.id, number);
}

let next = 0;
async function produce(queue, end, faultAt) {
  while (next < end) {
    if (next === faultAt) console.log('fault');
    await add(queue, next++);
  }
}

const began = Date.now();
const rounds = Math.max(1, faults);
for (let round = 1; round <= rounds; round++) {
  const end = Math.round((jobs * round) / rounds);
  const faultAt = faults ? next + Math.round((end - next) / 3) : -1;
  await Promise.all(Array.from({ length: 30 }, (_, i) => produce(queues[i % queues.length], end, faultAt)));
  if (faults) await healed.next();
}
while ([...added.keys()].some((id) => !runs.has(id)) || (await queues[0].getCompletedCount()) < runs.size) {
  await pause(20);
}

assert.equal(added.size, jobs);
added.forEach((number, id) => assert.deepEqual(new Set(runs.get(id)), new Set([number])));
const repeated = [...runs].filter(([, numbers]) => numbers.length > 1);
for (const [id, numbers] of repeated) {
  const { stalledCounter } = await queues[0].getJob(id);
  assert(numbers.length <= 1 + stalledCounter, `job ${id} ran ${numbers.length} times, and stalled ${stalledCounter} times`);
}
if (!faults) {
  assert.deepEqual({ errors, repeated, run: runs.size }, { errors: [], repeated: [], run: jobs });
  assert(completed.every((count) => count > 0), `jobs by worker: ${completed}`);
}
console.log(`${jobs} jobs in ${Date.now() - began} ms, by worker ${completed}; ${repeated.length} stalled and ran again, `
  + `${runs.size - jobs} were added again after a lost reply`);
process.exit(0);
