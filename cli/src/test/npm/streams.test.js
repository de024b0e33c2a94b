// Streams at two replicas: by BullMQ, whose events are one, and as any program reads them.

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import Bull from 'bull';
import { Queue, QueueEvents, Worker } from 'bullmq';
import Redis from 'ioredis';
import { cutOff, heal, here, there, together } from './replicas.js';

const at = (port) => ({ connection: { host: '127.0.0.1', port, maxRetriesPerRequest: null } });

test('jobs of BullMQ are done at the other replica, and each event arrives once', async () => {
  const queue = new Queue('sums', at(here));
  const events = new QueueEvents('sums', at(there));
  const completed = [];
  events.on('completed', ({ jobId }) => completed.push(jobId));
  await events.waitUntilReady();
  const worker = new Worker('sums', async ({ data }) => data.a + data.b, at(there));
  after(() => Promise.all([worker.close(), events.close(), queue.close()]));
  const jobs = [];
  for (let a = 0; a < 5; a++) {
    jobs.push(await queue.add('sum', { a, b: 1 }));
  }
  jobs.push(await queue.add('sum', { a: 5, b: 1 }, { delay: 50 }));
  const sums = await Promise.all(jobs.map((job) => job.waitUntilFinished(events, 20_000)));
  assert.deepEqual(sums, [1, 2, 3, 4, 5, 6]);
  assert.deepEqual(completed.sort(), jobs.map((job) => job.id).sort());
});

function client(port) {
  const redis = new Redis(port);
  after(() => redis.disconnect());
  return redis;
}

test('a reader gets what was added elsewhere while the replicas were cut off', async () => {
  const [one, other] = [client(here), client(there)];
  await one.xadd('orders', '*', 'n', 'before');
  await together();
  await cutOff();
  await other.xadd('orders', '*', 'n', 'there');
  await one.xadd('orders', '*', 'n', 'here');
  const numbers = [];
  let last = '0';
  const read = async () => {
    const [[, entries]] = await one.xread('BLOCK', 20_000, 'STREAMS', 'orders', last);
    for (const [id, [, value]] of entries) {
      last = id;
      numbers.push(value);
    }
  };
  await read();
  assert.deepEqual(numbers, ['before', 'here']);
  const waiting = read(); // for an entry whose id is less than the last one
  await heal();
  await waiting;
  assert.deepEqual(numbers, ['before', 'here', 'there']);
  assert.equal(await one.xread('STREAMS', 'orders', last), null);
  assert.deepEqual(await one.xrange('orders', '-', '+'), await other.xrange('orders', '-', '+'));
});

test('consumers that wait at both replicas get each entry of their group once', async () => {
  await client(here).xgroup('CREATE', 'jobs', 'workers', '0', 'MKSTREAM');
  await together();
  const done = [];
  const work = async (port, name) => {
    const redis = client(port);
    await redis.client('SETNAME', 'worker');
    for (let left = 40; left > 0; left--) {
      const found = await redis.xreadgroup(
        ...['GROUP', 'workers', name, 'COUNT', 1, 'BLOCK', 0, 'STREAMS', 'jobs', '>'],
      );
      if (!found) return;
      const [[id]] = found[0][1];
      done.push(id);
      await redis.xack('jobs', 'workers', id);
    }
  };
  // An entry that finds no waiting worker at its replica may be given out at both.
  const waiting = async (redis) => {
    for (let left = 3000; left > 0; left--) {
      const lines = (await redis.client('LIST')).split('\n');
      const blocked = lines.filter((line) => / name=worker /.test(line) && / flags=\w*b/.test(line));
      if (blocked.length === 2) return blocked.map((line) => /^id=(\d+)/.exec(line)[1]);
      await setTimeout(10);
    }
    assert.fail('the workers do not wait');
  };
  const workers = [work(here, 'ann'), work(here, 'bob'), work(there, 'carl'), work(there, 'dora')];
  const replicas = [client(there), client(here)];
  const added = [];
  for (let n = 0; n < 20; n++) {
    await Promise.all(replicas.map(waiting));
    added.push(await replicas[n % 2].xadd('jobs', '*', 'n', n));
    await together();
  }
  for (const redis of replicas) {
    for (const id of await waiting(redis)) await redis.client('UNBLOCK', id);
  }
  await Promise.all(workers);
  assert.deepEqual(done.sort(), added.sort());
});

// Bull and BullMQ number their jobs with INCR. docs/two-sites.md warns of that, and advises own ids.
const libraries = {
  Bull: (port) => new Bull('ids-bull', { redis: { port } }),
  BullMQ: (port) => new Queue('ids-bullmq', at(port)),
};

for (const [name, open] of Object.entries(libraries)) {
  test(`${name}: concurrent jobs merge into one, unless they have their own ids`, async () => {
    const queues = [here, there].map(open);
    after(() => Promise.all(queues.map((queue) => queue.close())));
    await cutOff();
    for (const [site, queue] of queues.entries()) {
      await queue.add('numbered', { site });
      await queue.add('own', { site }, { jobId: randomUUID() });
    }
    await heal();
    for (const queue of queues) {
      const jobs = await queue.getWaiting();
      const sites = (kind) => new Set(jobs.filter((job) => job.name === kind).map((job) => job.data.site));
      assert.equal(sites('numbered').size, 1);
      assert.equal(sites('own').size, 2);
    }
  });
}
