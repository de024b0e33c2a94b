// ioredis and BullMQ in cluster mode. ShardsTest runs it; b, c and a are keys of three different shards.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, test } from 'node:test';
import { Queue, QueueEvents, Worker } from 'bullmq';
import { Cluster } from 'ioredis';

const TAGS = ['{b}', '{c}', '{a}'];
const clients = [];
after(() => clients.forEach((each) => each.disconnect()));

function connect(options) {
  clients.push(new Cluster([{ host: '127.0.0.1', port: Number(process.env.SHARD_PORT) }], options));
  return clients.at(-1);
}

test('ioredis routes transactions, and hears all shards', async () => {
  const [client, subscriber] = [connect(), connect()];
  for (const tag of TAGS) {
    assert.deepEqual(await client.multi().incr(`${tag}io`).get(`${tag}io`).exec(), [[null, 1], [null, '1']]);
  }
  await subscriber.subscribe('io');
  assert.equal(client.nodes('master').length, 3);
  for (const master of client.nodes('master')) {
    const [heard] = await Promise.all([once(subscriber, 'message'), master.publish('io', master.options.port)]);
    assert.deepEqual(heard, ['io', String(master.options.port)]);
  }
});

test('BullMQ works off a queue in each shard', () => Promise.all(TAGS.map(async (prefix) => {
  const options = { prefix, connection: connect({ redisOptions: { maxRetriesPerRequest: null } }) };
  const queue = new Queue('doubles', options);
  const events = new QueueEvents('doubles', { ...options, lastEventId: '0' });
  const worker = new Worker('doubles', async (job) => 2 * job.data.n, options);
  try {
    const jobs = await queue.addBulk([1, 2, 3].map((n) => ({ name: 'double', data: { n } })));
    assert.deepEqual(await Promise.all(jobs.map((job) => job.waitUntilFinished(events))), [2, 4, 6]);
  } finally {
    await Promise.all([worker, events, queue].map((each) => each.close()));
  }
})));
