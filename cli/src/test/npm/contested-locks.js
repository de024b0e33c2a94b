// A client of Redlock at each node; all ask for each lock at once. NearApplications runs it:
//
//     node contested-locks.js PORT…

import assert from 'node:assert/strict';
import Redis from 'ioredis';
import Redlock from 'redlock';

const clients = process.argv.slice(2).map((port) => new Redis(Number(port)));
const rivals = clients.map((client) => new Redlock([client], { retryCount: 0 }));

for (let round = 0; round < 100; round++) {
  const attempts = await Promise.allSettled(rivals.map((rival) => rival.lock('contested', 60_000)));
  const held = attempts.filter(({ status }) => status === 'fulfilled');
  assert.equal(held.length, 1, `holders in round ${round}`);
  await held[0].value.unlock();
}
clients.forEach((client) => client.disconnect());
