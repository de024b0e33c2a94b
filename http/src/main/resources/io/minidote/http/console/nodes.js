// The other nodes in `http.consoles`: their status, and the links to their consoles.

import { h } from './dom.js';
import { ask, Reading } from './api.js';
import { byName, isEdge, isOnline, isPresent, short } from './members.js';
import { ownShard } from './shards.js';

// Maximum number of other nodes that are asked in one round. A larger cluster is asked in turns.
const AT_ONCE = 8;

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
    readings.get(node).refresh(0);
  }
}

// Each node once, even if several addresses lead to it. This node has the address ''.
function distinct(own) {
  const others = [...readings].filter(([, { value, problem }]) => value || problem).sort(([, a], [, b]) => !b.problem - !a.problem);
  const named = new Map();
  for (const [node, { value, problem }] of [['', own], ...others]) {
    const shard = ownShard(value)?.name;
    const isForeign = Boolean(own.value && value) && shard !== ownShard(own.value)?.name;
    const name = (isForeign && shard ? `${shard}/` : '') + (value ? short(value.replica) : (node || location.origin).split('//')[1]);
    if (!named.has(name)) named.set(name, { node, name, status: value, problem, isForeign });
  }
  return [...named.values()];
}

// The status of each node of this shard that answers, by address.
export const statuses = own => new Map(distinct(own).filter(({ problem, isForeign }) => !problem && !isForeign)
  .map(({ node, status }) => [node, status]));

// At a follower: names the primary, with a link to the same view in its console.
export function primaryNote(nodes, consequence) {
  const { role, primary } = nodes.get('')?.near ?? {};
  if (role !== 'follower') return null;
  const [node] = [...nodes].find(([, status]) => short(status.replica) === primary) ?? [];
  return h('p', { class: 'quiet small', 'data-key': 'primary' }, 'This node relays its Redis clients to the primary ',
    node ? h('a', { href: `${node}/${location.hash}` }, primary) : primary, `. ${consequence}`);
}

// All shards; undefined without shards. A console that this browser reaches precedes the address that a shard reports.
export const knownShards = own => own.value?.shards?.map(shard => ({
  ...shard,
  console: distinct(own).find(({ status, problem }) => !problem && ownShard(status)?.name === shard.name)?.node || shard.console,
}));

export const pills = own => distinct(own).sort((a, b) => byName(a.name, b.name)).map(each => {
  const [color, title] = condition(each, own.problem ? undefined : own.value);
  const content = [h('span', { class: `dot ${color}` }), each.name];
  return each.node ? h('a', { class: 'pill', href: `${each.node}/${location.hash}`, title }, content)
    : h('span', { class: 'pill', 'aria-current': 'true', title }, content);
});

// A node that only the browser cannot reach is grey, because it may be healthy. So is an offline edge.
function condition({ node, name, status, problem }, own) {
  if (!problem) {
    const trouble = !status.serving ? status.progress : status.not_ready ?? (status.online === false && 'This edge is offline');
    return trouble ? ['warn', trouble] : ['', node ? `The console of ${name}` : 'This page is served by this node'];
  }
  if (problem.status) return [problem.status < 500 ? 'off' : 'warn', problem.message];
  if (!node) return ['bad', problem.message];
  if (!own || own.node_role === 'edge') return ['off', problem.message];
  // Without a status, the address may be that of any member.
  const absent = own.members.filter(member => !member.self && isPresent(member) && !member.cut_off && (!status || member.name === name)
    && (isEdge(member) ? isOnline(member, own) === false : member.connected === false));
  if (absent.some(member => !isEdge(member))) return ['bad', problem.message];
  if (absent.length) return ['off', `${problem.message}; ${absent.length > 1 ? 'some edges are' : `the edge ${absent[0].name} is`} offline`];
  return ['off', status ? problem.message : `This browser gets ${problem.message}. If that node runs, its http.consoles must list ${location.origin}.`];
}
