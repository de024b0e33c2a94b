// Libraries that share work among servers, each of which uses another replica: Bottleneck, Moleculer, node-resque and RSMQ.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import channels from '@moleculer/channels';
import Bottleneck from 'bottleneck';
import Redis from 'ioredis';
import moleculer from 'moleculer';
import resque from 'node-resque';
import RSMQ from 'rsmq';
import { here, there, together } from './replicas.js';

const at = (port) => ({ host: '127.0.0.1', port });

test('Bottleneck counts what all servers do', async () => {
  const limiter = async (port) => {
    const made = new Bottleneck({
      id: 'api',
      datastore: 'ioredis',
      Redis,
      clientOptions: at(port),
      maxConcurrent: 2,
      reservoir: 6,
    });
    after(() => made.disconnect());
    await made.ready();
    return made;
  };
  const one = await limiter(here);
  let running = 0;
  const job = async () => {
    assert.ok(++running <= 2);
    await sleep(20);
    running--;
  };
  await Promise.all([1, 2, 3, 4].map(() => one.schedule(job)));
  await together();
  const other = await limiter(there);
  assert.equal(await other.currentReservoir(), 2);
  await Promise.all([5, 6].map(() => other.schedule(job)));
  await together();
  assert.equal(await one.currentReservoir(), 0);
});

test('Moleculer calls services, keeps their answers, and delivers messages until they are done', async () => {
  const quick = { minIdleTime: 200, claimInterval: 100, readTimeoutInterval: 200 };
  const broker = (nodeID, port) =>
    new moleculer.ServiceBroker({
      nodeID,
      logger: false,
      transporter: `redis://127.0.0.1:${port}`,
      cacher: { type: 'Redis', options: { redis: at(port) } },
      middlewares: [channels.Middleware({ adapter: { type: 'Redis', options: { redis: at(port) } } })],
    });
  const client = broker('client', here);
  const server = broker('server', there);
  let calls = 0;
  let tries = 0;
  const done = new Promise((resolve) => {
    server.createService({
      name: 'math',
      actions: { add: { cache: true, handler: (ctx) => ctx.params.a + ctx.params.b + 0 * ++calls } },
      channels: {
        orders: {
          redis: quick,
          handler(order) {
            if (++tries === 1) {
              throw new Error('not yet');
            }
            resolve(order);
          },
        },
      },
    });
  });
  await Promise.all([client.start(), server.start()]);
  after(() => Promise.all([client.stop(), server.stop()]));
  await client.waitForServices('math', 20_000);
  assert.equal(await client.call('math.add', { a: 1, b: 2 }), 3);
  await together();
  assert.equal(await client.call('math.add', { a: 1, b: 2 }), 3);
  assert.equal(calls, 1);
  await client.sendToChannel('orders', { id: 7 });
  assert.deepEqual(await done, { id: 7 });
  assert.equal(tries, 2);
});

test('a job of node-resque is done at the other replica, also one for later', async () => {
  const jobs = { add: { perform: async (a, b) => a + b } };
  const connection = (port) => ({ ...at(port), pkg: 'ioredis', database: 0, namespace: 'resque' });
  const queue = new resque.Queue({ connection: connection(here) }, jobs);
  const worker = new resque.Worker({ connection: connection(there), queues: ['math'], timeout: 50 }, jobs);
  const scheduler = new resque.Scheduler({ connection: connection(there), timeout: 100 });
  after(() => Promise.all([worker.end(), scheduler.end(), queue.end()]));
  await Promise.all([queue.connect(), worker.connect(), scheduler.connect()]);
  await Promise.all([worker.start(), scheduler.start()]);
  for (const handIn of [
    () => queue.enqueue('math', 'add', [1, 2]),
    () => queue.enqueueIn(100, 'math', 'add', [1, 2]),
  ]) {
    const success = once(worker, 'success');
    await handIn();
    assert.equal((await success)[2], 3);
  }
});

test('RSMQ gives a message again that was not deleted', async () => {
  const one = new RSMQ(at(here));
  const other = new RSMQ(at(there));
  after(() => Promise.all([one.quit(), other.quit()]));
  await one.createQueueAsync({ qname: 'mail', vt: 600 });
  await one.sendMessageAsync({ qname: 'mail', message: 'hello' });
  await together();
  const first = await other.receiveMessageAsync({ qname: 'mail' });
  assert.equal(first.message, 'hello');
  assert.deepEqual(await other.receiveMessageAsync({ qname: 'mail' }), {});
  assert.equal(await other.changeMessageVisibilityAsync({ qname: 'mail', id: first.id, vt: 1 }), 1);
  await sleep(1_100);
  const again = await other.receiveMessageAsync({ qname: 'mail' });
  assert.deepEqual([again.id, again.rc], [first.id, 2]);
  assert.equal(await other.deleteMessageAsync({ qname: 'mail', id: first.id }), 1);
});
