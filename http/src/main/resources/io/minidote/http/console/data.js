// The view of the data: a list of keys, beside one key or the form for a new one.

import { h } from './dom.js';
import { ask, DENIED, path, Reading } from './api.js';
import { fromUrl, inUrl, isSame, text } from './bytes.js';
import { button, form, progress } from './controls.js';
import { closeKey, keyView, strongMark } from './key.js';
import { address } from './livekey.js';
import { byName } from './members.js';
import { newKeyView } from './newkey.js';
import { count } from './numbers.js';
import { Rights, scopeNote } from './rights.js';
import { otherOwner, ownerNote, shardLink } from './shards.js';
import { typeName } from './types.js';

// The number of keys that the list grows by.
const PAGE = 200;

// Keys are grouped by their beginning up to this character.
const DELIMITER = ':';

// Groups may never fill a page. Their keys are counted by this many requests at a time.
const COUNTING_REQUESTS = 5;

// Milliseconds between two readings of the list. A slow reading is repeated only after this multiple of its time.
const REFRESH = 2000;
const REST = 50;

// The keys of one bucket and search. Those of the previous search stay until the first new ones arrive.
let list;
let search = '';
let typing;
let buckets;
let types;
let showsInternal = false;

// For each bucket: the user's rights, and the prefixes of the `opened` group and of those around it, the outermost first.
const places = new Map();

export function leaveData() {
  clearTimeout(typing);
  closeKey();
}

export function dataView({ render, shards, may }, [bucket = '0', key]) {
  buckets ??= new Reading(() => ask('/v1/buckets'), render);
  types ??= new Reading(() => ask('/v1/types'), render);
  if (!types.value) types.refresh(1000);
  if (!places.has(inUrl(bucket))) places.set(inUrl(bucket), { rights: new Rights({ bucket }, render), opened: [] });
  const place = places.get(inUrl(bucket));
  place.rights.look();
  const mayList = may('scan');
  const reload = () => mayList && load(bucket, place, render);
  if (!isSame(list?.bucket, bucket) || (!document.hidden && isOutdated(list))) reload();
  const owner = key !== undefined && otherOwner(shards, key);
  if (key === undefined || owner) closeKey();
  const context = { bucket, place, mayList, types: types.value?.types ?? [], shards, render, reload };
  return [h('div', { class: `browse ${key === undefined ? '' : 'open'}`, 'data-key': 'data' },
    keys(context, key), owner ? foreignKey(owner, bucket, key) : key !== undefined ? keyView(context, key)
      : place.rights.may('minidote.update') ? types.value && newKeyView(context) : place.rights.value && noKey())];
}

const noKey = () => h('section', { class: 'card', 'data-key': 'none' }, h('p', { class: 'quiet' }, 'Choose a key to read it. You may not write in this bucket.'));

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

function keys(context, current) {
  const { bucket, place, mayList, shards, render, reload } = context;
  const open = () => {
    const isShown = each => each.prefix === undefined && each.name === text(search);
    if (search && (!mayList || !isPattern(search) || list.entries.some(isShown))) location.hash = address(bucket, search);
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
      place.rights.may('minidote.update') && h('a', { class: 'button', href: address(bucket), on: { click: () => setTimeout(() => document.getElementById('new-key')?.focus(), 50) } }, 'New key'),
      h('input', { id: 'search', type: 'search', value: search, placeholder: mayList ? 'Search: a text, or user:*' : 'The name of a key', 'aria-label': 'Search keys', autocomplete: 'off',
        title: 'Finds keys that contain this text, or match it as a pattern. Enter opens the key of this name.', on: { input } })),
    scopeNote(place.rights.value?.scope),
    shards?.length > 1 && scope(shards, bucket),
    mayList ? found(context, current) : h('p', { class: 'quiet small' }, 'You may not list keys. Type the name of one, and press Enter.'),
    buckets.value?.buckets.some(each => isInternal(each.bucket)) && internalChoice(render));
}

const seesAll = rights => rights?.reads_all_keys && !rights.scope;

const found = (context, current) => [
  h('ul', {}, lines(context, current)),
  list.problem ? progress(list)
    : list.isBusy && !list.isRepeated ? h('p', { class: 'quiet small' }, search ? 'Searching…' : 'Loading…')
      : list.entries.length === 0 && h('p', { class: 'quiet small' }, search || list.within.length ? 'No key matches.'
        : !seesAll(context.place.rights.value) ? 'This bucket has no key that you may read.' : 'This bucket is empty.'),
  list.hasMore && button('More', () => more(list, context.render), { class: 'plain', 'data-key': 'more' })];

const isInternal = bucket => text(bucket).startsWith('minidote:');

function bucketChoice(current) {
  const known = (buckets.value?.buckets ?? []).filter(({ bucket }) => showsInternal || !isInternal(bucket) || isSame(bucket, current));
  const all = known.some(each => isSame(each.bucket, current)) ? known : [...known, { bucket: current }];
  return h('select', { 'aria-label': 'Bucket', on: { change: event => { location.hash = address(fromUrl(event.target.value)); } } },
    all.toSorted((a, b) => byName(text(a.bucket), text(b.bucket))).map(({ bucket, keys: number }) =>
      h('option', { value: inUrl(bucket), selected: isSame(bucket, current) },
        /^[0-9]+$/.test(bucket) && 'database ', text(bucket), number > 0 && ` · ${count(number)}`)));
}

const internalChoice = render => h('label', { class: 'internal quiet small', 'data-key': 'internal' },
  h('input', { type: 'checkbox', checked: showsInternal, on: { change: event => {
    showsInternal = event.target.checked;
    render();
  } } }), 'Show internal buckets');

// The Tab key reaches one line of the list, the arrow keys the others.
function lines({ bucket, place, reload }, current) {
  const go = (to, name, note) => isFirst => h('a', { href: address(bucket), class: 'group', tabindex: isFirst ? undefined : '-1', on: { click: event => {
    event.preventDefault();
    place.opened = to;
    reload();
  } } }, h('span', { class: 'mono' }, name), h('small', {}, note));
  const keyLine = ({ key, name, types: held, strong }) => isFirst => h('a',
    { href: address(bucket, key), 'aria-current': isSame(key, current) && 'true', tabindex: isFirst || isSame(key, current) ? undefined : '-1' },
    h('span', { class: 'mono' }, name), strong && strongMark(), h('small', {}, held.map(typeName).join(', ')));
  const { within, hasMore } = list;
  return [
    ...within.length ? [['up', go(within.slice(0, -1), `‹ ${text(within.at(-1))}`, 'back')]] : [],
    ...list.entries.map(each => (each.prefix === undefined ? [`key ${each.name}`, keyLine(each)]
      : [`group ${each.name}`, go([...within, each.prefix], `${each.name}*`, `${count(each.keys)}${hasMore ? '+' : ''} keys ›`)])),
  ].map(([id, line], i) => h('li', { 'data-key': id }, line(i === 0)));
}

const isPattern = written => /[*?[]/.test(written);

const isOutdated = ({ isBusy, problem, readAt, millis }) => !isBusy && problem?.status !== DENIED && Date.now() - readAt > Math.max(REFRESH, REST * millis);

// A search covers the whole bucket, without groups. A repeated reading has as many pages as the
// previous one, and replaces it when it is complete.
function load(bucket, place, render) {
  const previous = isSame(list?.bucket, bucket) ? list : undefined;
  const within = search ? [] : place.opened;
  const filter = search ? { search } : { prefix: within.at(-1), delimiter: DELIMITER };
  const isRepeated = JSON.stringify(previous?.filter) === JSON.stringify(filter);
  list = { bucket, filter, within, isRepeated, keys: new Map(), groups: new Map(), entries: previous?.entries ?? [], pages: 1, requests: 0, millis: 0 };
  if (isRepeated) Object.assign(list, { pages: previous.pages, hasMore: previous.hasMore, problem: previous.problem });
  buckets.read();
  fill(list, render);
}

function more(own, render) {
  own.pages++;
  if (!own.isBusy) fill(Object.assign(own, { isRepeated: false }), render);
}

// One request reads only a part of the keys, so this continues until the pages are full.
async function fill(own, render) {
  const lacks = () => own.keys.size + own.groups.size < own.pages * PAGE && (own.groups.size === 0 || own.requests < own.pages * COUNTING_REQUESTS);
  own.isBusy = true;
  while (own.isBusy && own === list) {
    const began = Date.now();
    try {
      add(own, await ask(path('/v1/keys/{bucket}', { bucket: own.bucket, count: PAGE, cursor: own.cursor, ...own.filter })));
      Object.assign(own, { problem: undefined, requests: own.requests + 1, millis: own.millis + Date.now() - began });
    } catch (failed) {
      own.problem = failed;
    }
    Object.assign(own, { readAt: Date.now(), isBusy: !own.problem && own.cursor !== undefined && lacks() });
    if (!own.isRepeated || !own.isBusy) Object.assign(own, { entries: entries(own), hasMore: own.cursor !== undefined });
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
  const sorted = all => all.map(each => ({ ...each, name: text(each.prefix ?? each.key) })).sort((a, b) => byName(a.name, b.name));
  const all = [...groups.values()];
  return [...sorted(all.filter(each => each.keys > 1)),
    ...sorted([...single.values(), ...all.filter(each => each.keys === 1).map(each => each.example)])];
}
