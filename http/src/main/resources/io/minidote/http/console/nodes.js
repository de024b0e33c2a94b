// The other nodes in `http.consoles`: their status, and the links to their consoles.

import { h } from './dom.js';
import { ask, Reading, UNKNOWN_USER } from './api.js';
import { ownShard } from './shards.js';

// Maximum number of other nodes that are asked in one round. A larger cluster is asked in turns.
const AT_ONCE = 8;

// Milliseconds until a node that has refused the password is asked again. Each try is a failed login.
const AFTER_REFUSAL = 60_000;

// The status at each address.
const readings = new Map();
let turn = 0;

const machine = origin => origin.replace(/\/\/127\.0\.0\.1(?=:|$)/, '//localhost');

// One address for each port but this one. Of two names for loopback, that of this page is used.
function addresses(consoles) {
  const alike = consoles.filter(each => each.includes(`//${location.hostname}:`));
  const byPort = new Map([...consoles, ...alike].map(each => [machine(each), each]));
  byPort.delete(machine(location.origin));
  return [...byPort.values()];
}

export function askOthers(consoles, render) {
  const all = addresses(consoles);
  [...readings.keys()].filter(node => !all.includes(node)).forEach(node => readings.delete(node));
  for (let i = 0; i < Math.min(all.length, AT_ONCE); i++) {
    const node = all[turn++ % all.length];
    if (!readings.has(node)) readings.set(node, new Reading(() => ask('/v1/status', { node }), render));
    const reading = readings.get(node);
    reading.refresh(reading.problem?.status === UNKNOWN_USER ? AFTER_REFUSAL : 0);
  }
}

// Each node once, even if several addresses lead to it. This node has the address ''.
function distinct(own) {
  const others = [...readings].filter(([, { value, problem }]) => value || problem).sort(([, a], [, b]) => !b.problem - !a.problem);
  const byName = new Map();
  for (const [node, { value, problem }] of [['', own], ...others]) {
    const shard = ownShard(value)?.name;
    const isForeign = Boolean(own.value && value) && shard !== ownShard(own.value)?.name;
    const name = (isForeign && shard ? `${shard}/` : '') + (value?.replica.split('#')[0] ?? (node || location.origin).split('//')[1]);
    if (!byName.has(name)) byName.set(name, { node, name, status: value, problem, isForeign });
  }
  return [...byName.values()];
}

// The status of this node, and of the others of its shard that answer, by address.
export const statuses = own => new Map(distinct(own).filter(({ node, problem, isForeign }) => !node || !problem && !isForeign)
  .map(({ node, status }) => [node, status]));

// All shards; undefined without shards. A console that this browser reaches precedes the address that a shard reports.
export const knownShards = own => own.value?.shards?.map(shard => ({
  ...shard,
  console: distinct(own).find(({ status, problem }) => !problem && ownShard(status)?.name === shard.name)?.node || shard.console,
}));

export const pills = own => distinct(own).sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true })).map(each => {
  const [color, title] = condition(each, own.value?.members ?? []);
  const content = [h('span', { class: `dot ${color}` }), each.name];
  return each.node ? h('a', { class: 'pill', href: `${each.node}/${location.hash}`, title }, content)
    : h('span', { class: 'pill', 'aria-current': 'true', title }, content);
});

// A node that only the browser cannot reach is grey, because it may be healthy.
function condition({ node, name, status, problem }, members) {
  if (!problem) return [status?.serving && !status.not_ready ? '' : 'warn', node ? `The console of ${name}` : 'This page is served by this node'];
  if (problem.status) return [problem.status < 500 ? 'off' : 'warn', problem.message];
  const isDown = !node || members.some(member => !member.self && member.connected === false && member.role !== 'edge' && (!status || member.name === name));
  return isDown ? ['bad', problem.message] : ['off', `This browser gets ${problem.message}. Its http.consoles must list ${location.origin}.`];
}
