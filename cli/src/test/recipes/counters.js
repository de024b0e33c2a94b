// The load of ClientsPageTest, which describes its output. The argument is the port of HAProxy.

import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import { db } from './recipe.js';

async function count(client, own, other) {
  for (let round = 0; round < 20_000; round++) {
    try {
      console.log(`count ${own} ${await client.incr(own)} ${await client.get(own) ?? 0} ${await client.get(other) ?? 0}`);
    } catch (error) {
      console.log(`failed ${own} ${error}`);
    }
    await sleep(30);
  }
}

const { password, tls } = db.options;
const balanced = new Redis({ host: '127.0.0.1', port: process.argv[2], password, tls: { ca: tls.ca }, connectionName: 'balanced' });
balanced.on('error', console.warn);
for (const [name, client] of [['ioredis', db], ['haproxy', balanced]]) {
  for (let worker = 0; worker < 4; worker++) count(client, `${name}:${worker}`, `${name}:${worker ^ 1}`);
}
