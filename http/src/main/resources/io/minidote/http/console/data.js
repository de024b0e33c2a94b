// The view of the data: a list of keys, beside one key or the form for a new one.

import { h } from './dom.js';
import { ask, path, Reading } from './api.js';
import { fromUrl, inUrl, isSame, text } from './bytes.js';
import { button, form, progress } from './controls.js';
import { address, closeKey, keyView } from './key.js';
import { newKeyView } from './newkey.js';
import { count } from './numbers.js';
import { otherOwner, ownerNote, shardLink } from './shards.js';

// The number of keys that the list grows by.
const PAGE = 200;

const order = new Intl.Collator('en', { numeric: true });

// The keys of one bucket and search. Those of the previous search stay until the first new ones arrive.
let list;
let search = '';
let typing;
let buckets;
let types;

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
    h('ul', {}, list.keys.map((each, i) => keyLine(bucket, each, isSame(each.key, current), i === 0))),
    list.problem ? progress(list)
      : list.isBusy ? h('p', { class: 'quiet small' }, search ? 'Searching…' : 'Loading…')
        : list.keys.length === 0 && h('p', { class: 'quiet small' }, search ? 'No key matches.' : 'This bucket is empty.'),
    list.cursor && button('More', () => list.isBusy || more(list, render), { class: 'plain', 'data-key': 'more' }));
}

function bucketChoice(current) {
  const known = buckets.value?.buckets ?? [];
  const all = known.some(each => isSame(each.bucket, current)) ? known : [...known, { bucket: current }];
  return h('select', { 'aria-label': 'Bucket', on: { change: event => { location.hash = address(fromUrl(event.target.value)); } } },
    all.toSorted((a, b) => order.compare(text(a.bucket), text(b.bucket))).map(({ bucket, keys: number }) =>
      h('option', { value: inUrl(bucket), selected: isSame(bucket, current) },
        /^[0-9]+$/.test(bucket) && 'database ', text(bucket), number > 0 && ` · ${count(number)}`)));
}

// The Tab key reaches one line of the list, the arrow keys the others.
const keyLine = (bucket, { key, name, types: held }, isCurrent, isFirst) => h('li', { 'data-key': name },
  h('a', { href: address(bucket, key), 'aria-current': isCurrent && 'true', tabindex: isFirst || isCurrent ? undefined : '-1' },
    h('span', { class: 'mono' }, name), h('small', {}, held.join(', '))));

const isPattern = written => /[*?[]/.test(written);

function load(bucket, render) {
  const filter = { [isPattern(search) ? 'match' : 'contains']: search };
  list = { bucket, filter, found: new Map(), keys: isSame(list?.bucket, bucket) ? list.keys : [] };
  buckets.read();
  more(list, render);
}

// One request searches only a part of the keys, so this continues until a page is full.
async function more(own, render) {
  const enough = own.found.size + PAGE;
  Object.assign(own, { isBusy: true, problem: undefined });
  while (own.isBusy && own === list) {
    try {
      const page = await ask(path('/v1/keys/{bucket}', { bucket: own.bucket, count: PAGE, cursor: own.cursor, ...own.filter }));
      page.keys.forEach(each => own.found.set(text(each.key), each));
      own.cursor = page.cursor;
    } catch (failed) {
      own.problem = failed;
    }
    own.keys = [...own.found].map(([name, each]) => ({ ...each, name })).sort((a, b) => order.compare(a.name, b.name));
    own.isBusy = !own.problem && own.cursor !== undefined && own.found.size < enough;
    render();
  }
}
