// ioredis and BullMQ in cluster mode, while their database moves. ReshardingClientsTest runs it.
//
// Each line of the input is the port of a node, where further clients begin. The script answers `ready` when
// all clients have made progress. At the end of the input it checks the jobs, and prints its counts.

import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';
import { Cluster } from 'ioredis';

const COUNTERS = ['a', 'b', 'c'];
const RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";
const done = { increments: 0, locks: 0 };
const added = new Set();
const runs = [];
const loops = [];
const steps = [];
const workers = [];
let isOver = false;
let queue;

setTimeout(() => assert.fail(`no end: ${JSON.stringify(done)}, ${added.size} added, ${runs.length} run`), 300_000);

function repeat(step) {
  const index = steps.push(0) - 1;
  loops.push((async () => {
    while (!isOver) {
      steps[index] += (await step()) === false ? 0 : 1;
      await pause(30);
    }
  })());
}

function begin(port) {
  const connect = (options) => new Cluster([{ host: '127.0.0.1', port }], options);
  const client = connect();
  repeat(async () => {
    await Promise.all(COUNTERS.map((key) => client.incr(key)));
    done.increments++;
  });
  repeat(async () => {
    const token = `${port} ${Math.random()}`;
    if (!(await client.set('lock:{l}', token, 'NX', 'PX', 300_000))) return false;
    assert.equal(await client.incr('lock:{l}:holders'), 1);
    await client.incr('lock:{l}:fence');
    assert.equal(await client.decr('lock:{l}:holders'), 0);
    assert.equal(await client.eval(RELEASE, 1, 'lock:{l}', token), 1);
    done.locks++;
    return pause(100);
  });
  const options = { prefix: '{jobs}', connection: connect({ redisOptions: { maxRetriesPerRequest: null } }) };
  const own = (queue = new Queue('moving', options));
  repeat(async () => {
    const { id } = await own.add('job', {});
    assert(!added.has(id), `two jobs have the id ${id}`);
    added.add(id);
    return pause(50);
  });
  const worker = new Worker('moving', async (job) => runs.push(job.id), options);
  worker.on('error', (error) => assert.fail(error));
  workers.push(worker);
}

for await (const line of createInterface({ input: process.stdin })) {
  line.split(' ').filter(Boolean).map(Number).forEach(begin);
  const [before, run] = [[...steps], runs.length];
  while (runs.length === run || steps.some((count, index) => count <= before[index])) await pause(20);
  console.log('ready');
}

isOver = true;
await Promise.all(loops);
while ((await queue.getCompletedCount()) < added.size) await pause(20);
assert.deepEqual(runs.toSorted(), [...added].sort());
assert.equal(await queue.getCompletedCount(), added.size);
console.log(`${done.increments} ${done.locks} ${added.size}`);
process.exit(0);
