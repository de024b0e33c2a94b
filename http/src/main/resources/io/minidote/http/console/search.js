// The search indexes of this node, and a box for queries.

import { h } from './dom.js';
import { ask, path, Reading } from './api.js';
import { text, words } from './bytes.js';
import { field, form, progress, table } from './controls.js';
import { address } from './livekey.js';
import { byName } from './members.js';
import { bytes, count, exact } from './numbers.js';
import { pager, Paging } from './paging.js';
import { scopeNote } from './rights.js';

// The number of matches on a page, unless the options have a LIMIT.
const MATCHES = 20;
const LONGEST = 200;

// The node waits ten seconds for an index.
const PATIENCE = 20_000;

let indexes;
const paging = new Paging('indexes');

// The index of the query box. It stays when other clients create or drop indexes.
let chosen;

// The latest query, with its reply as a Reading.
let found;

const idOf = ({ bucket, name }) => JSON.stringify({ bucket, name });
const labelOf = ({ bucket, name }) => `${text(bucket)}/${text(name)}`;

export function searchView({ render, may, scope }) {
  indexes ??= new Reading(() => ask('/v1/indexes'), render);
  indexes.refresh(900);
  const all = indexes.value?.indexes.toSorted((a, b) => byName(labelOf(a), labelOf(b)));
  chosen ??= all?.[0];
  const { shown, controls } = paging.of(all ?? [], labelOf, render);
  return [h('section', { class: 'card indexes', 'data-key': 'indexes' },
    h('div', { class: 'head' }, h('h2', {}, 'Indexes')),
    scopeNote(scope),
    progress(indexes),
    controls,
    all?.length === 0 && h('p', {}, scope ? 'There is no index in it.' : 'There is no index.',
      may('ft.create') && [' Create one in the command line: ', h('code', {}, 'FT.CREATE items PREFIX 1 item: SCHEMA name TEXT')]),
    all?.length > 0 && table(['Index', 'Database', 'State', 'Documents', 'Size', 'Backlog', 'Failures', 'Definition'], shown.map(indexLine))),
  all && chosen && may('ft.search') && queryBox(all, render)];
}

const indexLine = index => h('tr', {},
  h('td', { class: 'mono' }, text(index.name)),
  h('td', { class: 'mono' }, text(index.bucket)),
  h('td', {}, index.trouble ?? (index.progress < 1 ? `building, ${Math.floor(100 * index.progress)} %` : 'ready')),
  [count(index.documents), bytes(index.bytes), count(index.backlog), count(index.failures)].map(cell => h('td', {}, cell)),
  h('td', { class: 'wrap mono quiet' }, index.definition.map(text).join(' ')));

function queryBox(all, render) {
  const exists = all.some(index => idOf(index) === idOf(chosen));
  const choose = event => {
    chosen = JSON.parse(event.target.value);
    found = undefined;
    render();
  };
  const submit = ({ query, options }) => {
    run({ index: { bucket: chosen.bucket, name: chosen.name }, query: query.trim() || '*', ...withoutLimit(words(options)) }, render);
    return false;
  };
  return h('section', { class: 'card query', 'data-key': 'query' },
    h('div', { class: 'head' }, h('h2', {}, 'Query')),
    form({ 'data-key': 'box', style: { marginBottom: '12px' } }, submit,
      h('select', { 'aria-label': 'Index', on: { change: choose } }, (exists ? all : [chosen, ...all]).map((index, i) =>
        h('option', { value: idOf(index), selected: idOf(index) === idOf(chosen) }, labelOf(index), !exists && i === 0 && ' (dropped)'))),
      field('query', 'Query', { placeholder: 'lamp @price:[0 50]' }),
      field('options', 'Options', { placeholder: 'SORTBY price' }),
      h('button', { class: 'main' }, 'Search')),
    found && [progress(found.reply), found.reply.value && results(found, render)]);
}

// A LIMIT in the options chooses the first match and the size of the pages.
function withoutLimit(options) {
  const at = options.findLastIndex((word, i) => /^limit \d+ \d+$/i.test(options.slice(i, i + 3).join(' ')));
  return at < 0 ? { options, offset: 0, size: MATCHES }
    : { options: options.toSpliced(at, 3), offset: Number(options[at + 1]), size: Number(options[at + 2]) };
}

// While a page is turned, the previous one stays, and with it the focus.
function run(request, render, previous) {
  const body = { query: request.query, options: ['LIMIT', request.offset, request.size, ...request.options] };
  const search = () => ask(path('/v1/indexes/{bucket}/{name}/search', request.index), { body, signal: AbortSignal.timeout(PATIENCE) });
  const reply = new Reading(async () => ({ ...await search(), offset: request.offset }), render);
  found = { ...request, reply: Object.assign(reply, { value: previous?.value, readAt: previous?.readAt }) };
  reply.read();
  render();
}

function results(request, render) {
  const { total, offset, results: rows } = request.reply.value;
  return [h('div', { class: 'paging row', 'data-key': 'paging' },
    h('span', { class: 'quiet total', role: 'status' }, total === 1 ? '1 match' : `${exact(total)} matches`),
    pager({ offset, size: request.size, total }, next => run({ ...request, offset: next }, render, request.reply))),
  rows.length > 0 && table(['Key', 'Fields'], rows.map(({ key, fields }) => h('tr', {},
    h('td', { class: 'mono' }, h('a', { href: address(request.index.bucket, key) }, text(key))),
    h('td', { class: 'wrap mono' }, Object.entries(fields).map(([name, value]) => h('div', {}, h('span', { class: 'quiet' }, `${name} `), shortened(value)))))))];
}

function shortened(value) {
  const whole = typeof value === 'string' ? text(value) : JSON.stringify(value);
  return whole.length > LONGEST ? `${whole.slice(0, LONGEST)}…` : whole;
}
