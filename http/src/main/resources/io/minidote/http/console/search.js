// The search indexes of this node, and a box for queries.

import { h } from './dom.js';
import { ask, path, Reading } from './api.js';
import { text, words } from './bytes.js';
import { button, field, form, progress, table } from './controls.js';
import { address } from './key.js';
import { bytes, count } from './numbers.js';

const PAGE = 20;
const LONGEST = 200;

// The node waits ten seconds for an index.
const PATIENCE = 20_000;

let indexes;

// The latest query, with its reply as a Reading.
let found;

export function searchView({ render }) {
  indexes ??= new Reading(() => ask('/v1/indexes'), render);
  indexes.refresh(900);
  const all = indexes.value?.indexes;
  return [h('section', { class: 'card indexes', 'data-key': 'indexes' },
    h('div', { class: 'head' }, h('h2', {}, 'Indexes')),
    progress(indexes),
    all?.length === 0 && h('p', {}, 'There is no index. Create one in the command line: ', h('code', {}, 'FT.CREATE items PREFIX 1 item: SCHEMA name TEXT')),
    all?.length > 0 && table(['Index', 'Bucket', 'State', 'Documents', 'Size', 'Backlog', 'Failures', 'Definition'], all.map(indexLine))),
  all?.length > 0 && queryBox(all, render)];
}

const indexLine = index => h('tr', {},
  h('td', { class: 'mono' }, text(index.name)),
  h('td', { class: 'mono' }, text(index.bucket)),
  h('td', {}, index.trouble ?? (index.progress < 1 ? `building, ${Math.floor(100 * index.progress)} %` : 'ready')),
  [count(index.documents), bytes(index.bytes), count(index.backlog), count(index.failures)].map(cell => h('td', {}, cell)),
  h('td', { class: 'wrap mono quiet' }, index.definition.map(text).join(' ')));

function queryBox(all, render) {
  const submit = ({ index, query, options }) => {
    run({ index: JSON.parse(index), query: query.trim() || '*', options: words(options), offset: 0 }, render);
    return false;
  };
  return h('section', { class: 'card query', 'data-key': 'query' },
    h('div', { class: 'head' }, h('h2', {}, 'Query')),
    form({ 'data-key': 'box', style: { marginBottom: '12px' } }, submit,
      h('select', { name: 'index', 'aria-label': 'Index' },
        all.map(({ bucket, name }) => h('option', { value: JSON.stringify({ bucket, name }) }, `${text(bucket)}/${text(name)}`))),
      field('query', 'Query', { placeholder: 'lamp @price:[0 50]' }),
      field('options', 'Options', { placeholder: 'SORTBY price' }),
      h('button', { class: 'main' }, 'Search')),
    found && [progress(found.reply), found.reply.value && results(found, render)]);
}

function run(request, render) {
  const body = { query: request.query, options: ['LIMIT', request.offset, PAGE, ...request.options] };
  found = { ...request, reply: new Reading(() => ask(path('/v1/indexes/{bucket}/{name}/search', request.index), { body, signal: AbortSignal.timeout(PATIENCE) }), render) };
  found.reply.read();
  render();
}

function results(request, render) {
  const { total, results: rows } = request.reply.value;
  const turn = (name, offset) => offset >= 0 && offset < total && button(name, () => run({ ...request, offset }, render));
  return [rows.length > 0 && table(['Key', 'Fields'], rows.map(({ key, fields }) => h('tr', {},
    h('td', { class: 'mono' }, h('a', { href: address(request.index.bucket, key) }, text(key))),
    h('td', { class: 'wrap mono' }, Object.entries(fields).map(([name, value]) => h('div', {}, h('span', { class: 'quiet' }, `${name} `), shortened(value))))))),
  h('div', { class: 'row', style: { marginTop: '8px' } }, h('span', { class: 'quiet total', role: 'status' }, total === 1 ? '1 match' : `${count(total)} matches`),
    turn('Previous', request.offset - PAGE), turn('Next', request.offset + PAGE))];
}

function shortened(value) {
  const whole = typeof value === 'string' ? text(value) : JSON.stringify(value);
  return whole.length > LONGEST ? `${whole.slice(0, LONGEST)}…` : whole;
}
