// Shows the value of one key at each replica, live, so that a partition and its end are visible.

import { h } from './dom.js';
import { update } from './api.js';
import { text } from './bytes.js';
import { button, field, form } from './controls.js';
import { address, LiveKey } from './livekey.js';
import { byName, isScoped, listed, short, subject } from './members.js';
import { count } from './numbers.js';
import { PAGE } from './paging.js';
import { Rights } from './rights.js';
import { otherOwner, ownerNote, ownKey } from './shards.js';
import { typeName } from './types.js';

let key = localStorage.getItem('key') || null;

// The rights to the key, by the address of a node. Nodes without a scope all have the same.
const rightsAt = new Map();

// For each second, the values by the addresses of the nodes.
const past = [];
const SECONDS = 60;

// For each node's address, its LiveKey.
const shown = new Map();

// Maximum number of nodes in this view, including this one.
const MOST = 9;

export function replicasOfKey(state, members) {
  if (!state.may('minidote.read')) return null;
  // Only a cluster for trials gets an example key, and buttons that change it.
  const isTrial = Boolean(state.pulse?.test_faults);
  if (isTrial) key ??= ownKey(state.shards, 'visits');
  const owner = key !== null && otherOwner(state.shards, key);
  const isHereScoped = hasScope(state.nodes.get(''));
  const asked = (owner || key === null ? [] : [...state.nodes]).slice(0, MOST)
    .map(([node, status]) => ({ node, name: short(status.replica), rights: rightsOf(isHereScoped || hasScope(status) ? node : '', state.render) }))
    .sort((a, b) => byName(a.name, b.name));
  const nodes = asked.filter(each => each.rights.may('minidote.read'));
  const outside = asked.filter(({ rights }) => rights.value?.in_scope === false).map(each => each.name);
  const own = asked.find(each => each.node === '')?.rights;
  [...shown.keys()].filter(node => !nodes.some(each => each.node === node)).forEach(unwatch);
  const sides = nodes.map(each => ({ ...each, ...watch(each, state.renderSoon) }));
  remember(sides);
  const read = sides.filter(side => side.objects);
  const differ = new Set(read.map(side => side.content)).size > 1;
  const unread = members.map(member => member.name).filter(name => !outside.includes(name) && !read.some(side => side.name === name));
  const isLoading = asked.some(({ rights }) => !rights.value && !rights.problem) || sides.some(side => !side.objects && !side.problem);
  return h('section', { class: 'card', 'data-key': 'replicas' },
    h('div', { class: 'head' },
      h('h2', {}, members.length < 2 ? 'One key, live' : 'One key at each replica'),
      read.length > 1 && !isLoading && verdict(read, differ, unread)),
    form({}, data => choose(data.key, state.render),
      h('label', { class: 'quiet small', for: 'live-key' }, 'Key'),
      field('key', 'Key', { id: 'live-key', value: key ?? '', placeholder: 'a key of database 0', required: true }),
      h('button', {}, 'Show')),
    h('div', { class: 'sides' }, sides.map((side, i) =>
      h('div', { class: `side ${differ && side.objects ? 'differs' : ''}`, 'data-key': side.name },
        h('span', { class: 'quiet small' }, sides.length > 1 && h('span', { class: `dot color${i % 5}` }), ' ', side.name),
        h('output', { class: side.number === undefined && side.objects?.length ? 'text' : '', title: side.said }, side.said),
        isTrial && side.rights.may('minidote.update') && button('+1', () => add(side.node), { 'aria-label': `Add 1 at ${side.name}` })))),
    owner && ownerNote(owner, key, address('0', key)),
    own?.value && own.value.in_scope !== false && !own.may('minidote.read') && h('p', { class: 'quiet small' }, `You may not read ${text(key)}.`),
    outside.length > 0 && h('p', { class: 'quiet small note' }, `This key is outside the scope of ${listed(outside)}.`),
    sides.filter(side => side.problem).map(({ name, problem }) => h('p', { class: 'conflict' }, `${name}: ${problem.message}`)),
    race(sides),
    state.pulse?.consoles.length === 0 ? members.length > 1 && h('p', { class: 'quiet small note' }, 'Set http.consoles to see other nodes here as well.')
      : sides.length > 0 && unread.length > 0 && !isLoading && h('p', { class: 'quiet small note' }, `${subject(unread)} not read, and may have another value.`));
}

const hasScope = status => status.members.some(each => each.self && isScoped(each));

function rightsOf(node, render) {
  if (!rightsAt.has(node)) rightsAt.set(node, new Rights({ bucket: '0', key }, render, node));
  rightsAt.get(node).look();
  return rightsAt.get(node);
}

// Only a comparison of all replicas and all elements is green.
function verdict(read, differ, unread) {
  const isWhole = read.every(side => side.objects.every(object => object.size <= PAGE));
  const who = unread.length ? `the ${read.length} shown` : 'all';
  const [color, said] = differ ? ['warn', 'they differ']
    : [isWhole && unread.length === 0 ? 'good' : 'quiet', `${who} agree${isWhole ? '' : ` on the size and the first ${PAGE} elements`}`];
  return h('span', { class: `small ${color}`, role: 'status' }, said);
}

const isScalar = ({ size, value }) => size === 0 && (typeof value !== 'object' || value?.base64 !== undefined);

// What a node has: its `objects`, their `content` for comparing, a few words, and perhaps a `number`.
function watch({ node, rights }, render) {
  if (!shown.has(node)) shown.set(node, new LiveKey({ node, bucket: '0', key }, rights, () => ({ elements: PAGE }), render));
  const { problem, value } = shown.get(node).look();
  if (problem || !value) return { problem, said: problem ? '?' : '…' };
  const { objects } = value;
  const said = objects.map(object => (isScalar(object) ? text(object.value) : typeName(object.type) + (object.size ? ` of ${count(object.size)}` : '')));
  return {
    objects,
    content: JSON.stringify(objects.map(({ type, size, value: held, exact }) => [type, size, exact ?? held])),
    said: said.join(', ') || 'none',
    number: /^-?[0-9.]{1,12}$/.test(said.join()) ? Number(said[0]) : undefined,
  };
}

function remember(sides) {
  const second = Math.floor(Date.now() / 1000);
  if (past.at(-1)?.second !== second) past.push({ second });
  sides.forEach(({ node, number }) => { past.at(-1)[node] = number; });
  while (past[0].second < second - SECONDS) past.shift();
}

// A chart of the last minute. The lines of the replicas separate during a cut, and meet after it.
function race(sides) {
  const all = past.flatMap(each => sides.map(({ node }) => each[node])).filter(Number.isFinite);
  if (sides.length < 2 || all.length === 0) return null;
  const [least, most] = [Math.min(...all), Math.max(...all)];
  const now = past.at(-1).second;
  const y = value => (most === least ? 25 : 47 - (44 * (value - least)) / (most - least)).toFixed(1);
  // A line has a gap where the page has not looked.
  const line = node => past.filter(each => Number.isFinite(each[node])).map((each, i, seen) => {
    const x = SECONDS + each.second - now;
    return `${each.second - seen[i - 1]?.second <= 3 ? `H${x} V` : `M${x} `}${y(each[node])}`;
  }).join(' ');
  return [h('svg', { class: 'race', viewBox: `0 0 ${SECONDS} 50`, preserveAspectRatio: 'none', role: 'img', 'aria-label': `The last minute of ${key} at each replica` },
    sides.map(({ node }, i) => h('path', { class: `color${i % 5}`, d: line(node) }))),
  h('p', { class: 'quiet small' }, 'the last minute')];
}

function choose(next, render) {
  past.length = 0;
  key = next;
  rightsAt.clear();
  localStorage.setItem('key', key);
  leaveReplicas();
  render();
}

function unwatch(node) {
  shown.get(node).stop();
  shown.delete(node);
}

export const leaveReplicas = () => [...shown.keys()].forEach(unwatch);

// A string beside an object of another type would hide that object from Redis clients.
async function add(node) {
  const name = { bucket: '0', key };
  const { objects } = await shown.get(node).request();
  const type = objects.length ? objects.map(each => each.type).find(each => each === 'string' || each.startsWith('counter')) : 'string';
  if (!type) throw new Error(`${text(name.key)} is a ${typeName(objects[0].type)}. +1 needs a string or a counter.`);
  await update([{ ...name, type, do: { increment: 1 } }], node);
}
