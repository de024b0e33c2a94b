// The table of all shards.

import { h } from './dom.js';
import { table } from './controls.js';
import { bytes, count } from './numbers.js';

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
    h('td', {}, h('span', { class: `dot ${condition}` }), ` ${shard.name}`),
    [shard.address, shard.slots, shard.state, ...figures].map(text => h('td', {}, text)));
}
