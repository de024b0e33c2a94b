// The table of all shards, and the shard of a key.

import { h } from './dom.js';
import { text, toBinary } from './bytes.js';
import { table } from './controls.js';
import { bytes, count } from './numbers.js';

// The shard of the node with this status; undefined without shards.
export const ownShard = status => status?.shards?.find(shard => shard.self);

// The hash slot of Redis Cluster: the CRC16 of the hash tag, or else of the whole key.
function slot(key) {
  const binary = toBinary(key);
  let sum = 0;
  for (const byte of /^[^{]*\{([^}]+)}/.exec(binary)?.[1] ?? binary) {
    sum ^= byte.charCodeAt(0) << 8;
    for (let bit = 0; bit < 8; bit++) sum = ((sum << 1) ^ (sum & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return sum % 16384;
}

// The shard that owns a key, unless it is this one.
export function otherOwner(all, key) {
  const number = slot(key);
  return all?.find(shard => {
    const [first, last] = shard.slots.split('-').map(Number);
    return !shard.self && number >= first && number <= last;
  });
}

// This name, with a number if it would belong to another shard. These numbers reach every slot.
export function ownKey(all, name) {
  let key = name;
  for (let number = 1; number < 1_000_000 && otherOwner(all, key); number++) key = `${name}:${number}`;
  return key;
}

// The name of a shard, as a link to a view in its console if that is known.
export const shardLink = (shard, hash) => (shard.console ? h('a', { href: `${shard.console}/${hash}` }, shard.name) : shard.name);

export const ownerNote = (owner, key, hash) => h('p', { class: 'small', 'data-key': 'owner' },
  h('span', { class: 'mono wrap' }, text(key)), ' belongs to shard ', shardLink(owner, hash),
  owner.console ? '.' : `, whose Redis clients use ${owner.address}.`);

export const shards = all => h('section', { class: 'card', 'data-key': 'shards' },
  h('div', { class: 'head' }, h('h2', {}, 'Shards'),
    h('span', { class: 'quiet small' }, `The rest of this console shows shard ${all.find(shard => shard.self).name}.`)),
  table(['Shard', 'Address', 'Slots', 'State', 'Members up', 'Keys', 'Memory'], all.map(row)));

function row(shard) {
  const condition = shard.state !== 'serving' ? 'bad' : shard.reachable < shard.members ? 'warn' : 'good';
  const figures = shard.node
    ? [`${shard.reachable} of ${shard.members}`, count(shard.keys), `${bytes(shard.memory_used)} of ${bytes(shard.memory_max)}`]
    : ['', '', ''];
  return h('tr', { 'data-key': shard.name },
    h('td', {}, h('span', { class: `dot ${condition}` }), ' ', shardLink(shard, '#/')),
    [shard.address, shard.slots, shard.state, ...figures].map(cell => h('td', {}, cell)));
}
