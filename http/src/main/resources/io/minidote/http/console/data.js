// The view of the data: a list of keys, beside one key or the form for a new one.

import { h } from './dom.js';
import { ask, path, Reading } from './api.js';
import { fromUrl, inUrl, isSame, text } from './bytes.js';
import { button, form, progress } from './controls.js';
import { address, closeKey, keyView, strongMark } from './key.js';
import { newKeyView } from './newkey.js';
import { count } from './numbers.js';
import { otherOwner, ownerNote, shardLink } from './shards.js';
import { typeName } from './types.js';

// The number of keys that the list grows by.
const PAGE = 200;

// Keys are grouped by their beginning up to this character.
const DELIMITER = ':';

// Groups may never fill a page. Their keys are counted by this many requests at a time.
const COUNTING_REQUESTS = 5;

const order = new Intl.Collator('en', { numeric: true });

// The keys of one bucket and search. Those of the previous search stay until the first new ones arrive.
let list;
let search = '';
let typing;
let buckets;
let types;
let showsInternal = false;

// The prefixes of the open group and of those around it, the outermost first.
let opened = [];

export function leaveData() {
  clearTimeout(typing);
  list = undefined;
  closeKey();
}

export function dataView({ render, shards }, [bucket = '0', key]) {
  buckets ??= new Reading(() => ask('/v1/buckets'), render);
  types ??= new Reading(() => ask('/v1/types'), render);
  if (!types.value) types.refresh(1000);
  if (!isSame(list?.bucket, bucket)) load(bucket, render);
  const owner = key !== undefined && otherOwner(shards, key);
  if (key === undefined || owner) closeKey();
  const context = { bucket, types: types.value?.types ?? [], shards, render, reload: () => list && load(list.bucket, render) };
  return [h('div', { class: `browse ${key === undefined ? '' : 'open'}`, 'data-key': 'data' },
    keys(context, key), key === undefined ? newKeyView(context) : owner ? foreignKey(owner, bucket, key) : keyView(context, key))];
}

const foreignKey = (owner, bucket, key) => h('section', { class: 'card', 'data-key': 'foreign' },
  h('div', { class: 'head' }, h('h2', { id: 'opened', tabindex: '-1' }, 'A key of another shard'),
    h('a', { id: 'close', class: 'right small', href: address(bucket) }, 'Close')),
  ownerNote(owner, key, address(bucket, key)));

// Names the shard that the list covers, and the owner of the searched key.
function scope(shards, bucket) {
  const others = shards.filter(shard => !shard.self);
  const owner = search && !isPattern(search) && otherOwner(shards, search);
  return [h('p', { class: 'quiet small', 'data-key': 'scope' }, `List and search cover only shard ${shards.find(shard => shard.self).name}. Other shards: `,
    others.flatMap((shard, i) => [i > 0 && ', ', shardLink(shard, address(bucket))])),
  owner && ownerNote(owner, search, address(bucket, search))];
}

function keys({ bucket, shards, render, reload }, current) {
  const open = () => {
    if (search && !isPattern(search)) location.hash = address(bucket, search);
    else reload();
    return false;
  };
  const input = event => {
    search = event.target.value;
    clearTimeout(typing);
    typing = setTimeout(reload, 150);
  };
  return h('section', { class: 'card keys', 'aria-label': 'Keys' },
    form({}, open, bucketChoice(bucket),
      h('a', { class: 'button', href: address(bucket), on: { click: () => setTimeout(() => document.getElementById('new-key')?.focus(), 50) } }, 'New key'),
      h('input', { id: 'search', type: 'search', value: search, placeholder: 'Search: a text, or user:*', 'aria-label': 'Search keys', autocomplete: 'off',
        title: 'With *, ? or [ it is a pattern for the whole key. Enter opens the key of this name.', on: { input } })),
    shards?.length > 1 && scope(shards, bucket),
    h('ul', {}, lines({ bucket, reload }, current)),
    list.problem ? progress(list)
      : list.isBusy ? h('p', { class: 'quiet small' }, search ? 'Searching…' : 'Loading…')
        : list.entries.length === 0 && h('p', { class: 'quiet small' }, search || list.within.length ? 'No key matches.' : 'This bucket is empty.'),
    list.cursor && button('More', () => list.isBusy || more(list, render), { class: 'plain', 'data-key': 'more' }),
    buckets.value?.buckets.some(each => isInternal(each.bucket)) && internalChoice(render));
}

const isInternal = bucket => text(bucket).startsWith('minidote:');

function bucketChoice(current) {
  const known = (buckets.value?.buckets ?? []).filter(({ bucket }) => showsInternal || !isInternal(bucket) || isSame(bucket, current));
  const all = known.some(each => isSame(each.bucket, current)) ? known : [...known, { bucket: current }];
  return h('select', { 'aria-label': 'Bucket', on: { change: event => { location.hash = address(fromUrl(event.target.value)); } } },
    all.toSorted((a, b) => order.compare(text(a.bucket), text(b.bucket))).map(({ bucket, keys: number }) =>
      h('option', { value: inUrl(bucket), 'data-key': inUrl(bucket), selected: isSame(bucket, current) },
        /^[0-9]+$/.test(bucket) && 'database ', text(bucket), number > 0 && ` · ${count(number)}`)));
}

const internalChoice = render => h('label', { class: 'internal quiet small', 'data-key': 'internal' },
  h('input', { type: 'checkbox', checked: showsInternal, on: { change: event => {
    showsInternal = event.target.checked;
    render();
  } } }), 'Show internal buckets');

// The Tab key reaches one line of the list, the arrow keys the others.
function lines({ bucket, reload }, current) {
  const go = (to, name, note) => isFirst => h('a', { href: address(bucket), class: 'group', tabindex: isFirst ? undefined : '-1', on: { click: event => {
    event.preventDefault();
    opened = to;
    reload();
  } } }, h('span', { class: 'mono' }, name), h('small', {}, note));
  const keyLine = ({ key, name, types: held, strong }) => isFirst => h('a',
    { href: address(bucket, key), 'aria-current': isSame(key, current) && 'true', tabindex: isFirst || isSame(key, current) ? undefined : '-1' },
    h('span', { class: 'mono' }, name), strong && strongMark(), h('small', {}, held.map(typeName).join(', ')));
  const { within, cursor } = list;
  return [
    ...within.length ? [['up', go(within.slice(0, -1), `‹ ${text(within.at(-1))}`, 'back')]] : [],
    ...list.entries.map(each => (each.prefix === undefined ? [`key ${each.name}`, keyLine(each)]
      : [`group ${each.name}`, go([...within, each.prefix], `${each.name}*`, `${count(each.keys)}${cursor ? '+' : ''} keys ›`)])),
  ].map(([id, line], i) => h('li', { 'data-key': id }, line(i === 0)));
}

const isPattern = written => /[*?[]/.test(written);

// A search covers the whole bucket, without groups.
function load(bucket, render) {
  const previous = isSame(list?.bucket, bucket) ? list : undefined;
  if (!previous) opened = [];
  const within = search ? [] : opened;
  const filter = search ? { [isPattern(search) ? 'match' : 'contains']: search } : { prefix: within.at(-1), delimiter: DELIMITER };
  list = { bucket, filter, within, keys: new Map(), groups: new Map(), entries: previous?.entries ?? [] };
  buckets.read();
  more(list, render);
}

// One request reads only a part of the keys, so this continues until a page is full.
async function more(own, render) {
  const size = () => own.keys.size + own.groups.size;
  const enough = size() + PAGE;
  Object.assign(own, { isBusy: true, problem: undefined });
  for (let requests = 1; own.isBusy && own === list; requests++) {
    try {
      add(own, await ask(path('/v1/keys/{bucket}', { bucket: own.bucket, count: PAGE, cursor: own.cursor, ...own.filter })));
    } catch (failed) {
      own.problem = failed;
    }
    own.entries = entries(own);
    own.isBusy = !own.problem && own.cursor !== undefined && size() < enough && (own.groups.size === 0 || requests < COUNTING_REQUESTS);
    render();
  }
}

function add(own, page) {
  page.keys.forEach(each => own.keys.set(text(each.key), each));
  page.groups?.forEach(each => own.groups.set(text(each.prefix), { ...each, keys: each.keys + (own.groups.get(text(each.prefix))?.keys ?? 0) }));
  own.cursor = page.cursor;
}

// Groups come first. A group of one key is shown as that key.
function entries({ keys: single, groups }) {
  const sorted = all => all.map(each => ({ ...each, name: text(each.prefix ?? each.key) })).sort((a, b) => order.compare(a.name, b.name));
  const all = [...groups.values()];
  return [...sorted(all.filter(each => each.keys > 1)),
    ...sorted([...single.values(), ...all.filter(each => each.keys === 1).map(each => each.example)])];
}
