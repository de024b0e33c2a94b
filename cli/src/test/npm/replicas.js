// The two replicas that NpmTest has started for these tests, `here` and `there`, and what parts them.

import Redis from 'ioredis';

// Where clients come in.
export const [here, there] = process.env.MINIDOTE_REPLICAS.split(',').map(Number);

// How long anything may take, also the restart of a node on a busy machine.
const PATIENCE = 60_000;

async function say(port, ...words) {
  const client = new Redis(port);
  try {
    return await client.call(...words);
  } finally {
    client.disconnect();
  }
}

// From now on neither hears of the other.
export function cutOff() {
  return say(here, 'MINIDOTE.ADMIN', 'cut', 'n2');
}

export async function heal() {
  await say(here, 'MINIDOTE.ADMIN', 'heal', 'all');
  await together();
}

// Returns when each shows everything that the other shows now.
export async function together() {
  await carry(here, there);
  await carry(there, here);
}

async function carry(from, to) {
  const client = new Redis(from);
  await client.exists('anything'); // who has read has seen
  const clock = await client.call('MINIDOTE.CLOCK');
  client.disconnect();
  await say(to, 'MINIDOTE.AFTER', clock, PATIENCE);
}

// Resolves with what comes with an event, and fails where it does not come.
export function next(emitter, event) {
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => reject(new Error(`no '${event}' came`)), PATIENCE);
    emitter.once(event, (...what) => {
      clearTimeout(late);
      resolve(what);
    });
  });
}
