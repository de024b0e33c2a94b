// Bull and BullMQ number their jobs with INCR. docs/two-sites.md warns of that, and advises own ids.

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';
import Bull from 'bull';
import { Queue } from 'bullmq';
import { cutOff, heal, here, there } from './replicas.js';

const libraries = {
  Bull: (port) => new Bull('ids-bull', { redis: { port } }),
  BullMQ: (port) => new Queue('ids-bullmq', { connection: { host: '127.0.0.1', port } }),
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
