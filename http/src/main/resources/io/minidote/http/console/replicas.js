// Shows the value of one key at each replica, live, so that a partition and its end are visible.

import { h } from './dom.js';
import { typeName } from './types.js';
import { ask, follow, path, Reading, update } from './api.js';
import { text } from './bytes.js';
import { address, KEY } from './key.js';
import { otherOwner, ownerNote, ownKey } from './shards.js';

const short = replica => replica.split('#')[0];

let key = localStorage.getItem('key');

// For each second, the values by the addresses of the nodes.
const past = [];
const SECONDS = 60;

// For each node's address, the latest value and the feed of its changes.
const shown = new Map();

// Maximum number of nodes in this view, including this one.
const MOST = 9;

export function replicasOfKey(state) {
  // Only a cluster for trials gets an example key, and buttons that change it.
  const isTrial = Boolean(state.pulse?.test_faults);
  if (isTrial) key ??= ownKey(state.shards, 'visits');
  const owner = key !== null && otherOwner(state.shards, key);
  const known = owner || key === null ? [] : [...state.nodes].filter(([, status]) => status);
  const nodes = known.slice(0, MOST)
    .sort((a, b) => a[1].replica.localeCompare(b[1].replica, 'en', { numeric: true }));
  [...shown.keys()].filter(node => !nodes.some(([each]) => each === node)).forEach(unwatch);
  nodes.forEach(([node]) => watch(node, state.renderSoon));
  const problem = [...shown.values()].find(each => each.problem)?.problem;
  const values = nodes.map(([node]) => shown.get(node)?.value);
  remember(nodes);
  const agree = new Set(values.filter(value => value !== undefined).map(value => JSON.stringify(value))).size <= 1;
  return h('section', { class: 'card' },
    h('div', { class: 'head' },
      h('h2', {}, nodes.length < 2 ? 'One key, live' : known.length > MOST ? `One key at ${MOST} replicas` : 'One key at every replica'),
      nodes.length > 1 && !values.includes(undefined) && h('span', { class: `small ${agree ? 'good' : 'warn'}`, role: 'status' }, agree ? 'all agree' : 'they differ')),
    h('form', { on: { submit: event => choose(event, state.render) } },
      h('label', { class: 'quiet small', for: 'live-key' }, 'Key'),
      h('input', { id: 'live-key', name: 'key', value: key ?? '', placeholder: 'a string or a counter', class: 'wide mono', autocomplete: 'off', spellcheck: 'false' }),
      h('button', {}, 'Show')),
    h('div', { class: 'sides', style: { marginTop: '12px' } }, nodes.map(([node, status], i) =>
      h('div', { class: `side ${agree ? '' : 'differs'}`, 'data-key': node },
        h('span', { class: 'quiet small' }, nodes.length > 1 && h('span', { class: `dot color${i % 5}` }), ' ', short(status.replica)),
        h('output', { class: isNumber(values[i]) ? '' : 'text', title: text(values[i] ?? null) }, values[i] === undefined ? '…' : values[i] === null ? 'none' : text(values[i])),
        isTrial && h('button', { 'aria-label': `Add 1 at ${short(status.replica)}`, on: { click: () => add(node) } }, '+1')))),
    owner && ownerNote(owner, key, address('0', key)),
    problem && h('p', { class: 'conflict' }, problem.message),
    race(nodes),
    state.pulse?.consoles.length === 0 && h('p', { class: 'quiet small', style: { marginTop: '12px' } },
      'Set http.consoles to see other nodes here as well.'));
}

const isNumber = value => value === undefined || value === null || /^-?[0-9.]{1,12}$/.test(value);

function remember(nodes) {
  const second = Math.floor(Date.now() / 1000);
  if (past.at(-1)?.second !== second) past.push({ second });
  nodes.forEach(([node]) => { past.at(-1)[node] = Number(shown.get(node)?.value ?? NaN); });
  while (past[0].second < second - SECONDS) past.shift();
}

// A chart of the last minute. The lines of the replicas separate during a cut, and meet after it.
function race(nodes) {
  const all = past.flatMap(each => nodes.map(([node]) => each[node])).filter(Number.isFinite);
  if (nodes.length < 2 || all.length === 0) return null;
  const [least, most] = [Math.min(...all), Math.max(...all)];
  const now = past.at(-1).second;
  const y = value => (most === least ? 25 : 47 - (44 * (value - least)) / (most - least)).toFixed(1);
  const line = node => past.filter(each => Number.isFinite(each[node]))
    .map((each, i) => `${i ? `H${SECONDS + each.second - now} V` : `M${SECONDS + each.second - now} `}${y(each[node])}`).join(' ');
  return [h('svg', { class: 'race', viewBox: `0 0 ${SECONDS} 50`, preserveAspectRatio: 'none', role: 'img', 'aria-label': `The last minute of ${key} at each replica` },
    nodes.map(([node], i) => h('path', { class: `color${i % 5}`, d: line(node) }))),
  h('p', { class: 'quiet small' }, 'the last minute')];
}

function choose(event, render) {
  event.preventDefault();
  past.length = 0;
  key = new FormData(event.target).get('key');
  localStorage.setItem('key', key);
  leaveReplicas();
  render();
}

function watch(node, render) {
  if (shown.has(node)) return;
  const object = path('/v1/objects/0/string/{key}', { key });
  const reading = new Reading(async () => (await ask(object, { node })).value, render);
  reading.stop = follow({ node, bucket: '0', key }, reading.read);
  shown.set(node, reading);
}

function unwatch(node) {
  shown.get(node).stop();
  shown.delete(node);
}

export const leaveReplicas = () => [...shown.keys()].forEach(unwatch);

// A string beside an object of another type would hide that object from Redis clients.
async function add(node) {
  const name = { bucket: '0', key };
  const { objects } = await ask(path(KEY, { ...name, elements: 0 }), { node });
  if (objects.length && !objects.some(each => each.type === 'string')) throw new Error(`${text(name.key)} is a ${typeName(objects[0].type)}. +1 needs a string.`);
  await update([{ ...name, type: 'string', do: { increment: 1 } }], node);
}
