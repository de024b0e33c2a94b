// One key: its objects, its time to live, and its deletion.

import { h, toast } from './dom.js';
import { ask, follow, path, Reading, update } from './api.js';
import { inUrl, text, words } from './bytes.js';
import { button, confirmed, field, form, progress } from './controls.js';
import { withTree } from './documents.js';
import { editor } from './editors.js';
import { count, duration } from './numbers.js';
import { typeName } from './types.js';

export const KEY = '/v1/keys/{bucket}/{key}';

const ELEMENTS = 500;
const SECONDS = { seconds: 1, minutes: 60, hours: 3600, days: 86400 };

// The address of a bucket, or of a key in it, in the console.
export const address = (...names) => `#/data/${names.map(inUrl).join('/')}`;

export const strongMark = () => h('span', { class: 'badge strong', title: 'A majority of the nodes orders the writes of this key.' }, 'strong');

// The open key: its address, its content, and the end of its feed.
let open;

export function closeKey() {
  open?.stop();
  open = undefined;
}

export function keyView({ bucket, types, render, reload }, key) {
  const name = { bucket, key };
  if (open?.address !== address(bucket, key)) {
    closeKey();
    const content = new Reading(() => ask(path(KEY, { ...name, elements: ELEMENTS }), { parse: withTree }), render);
    open = { address: address(bucket, key), content, stop: follow(name, content.read) };
  }
  const { content } = open;
  const objects = content.value?.objects;
  const apply = type => async (operation, leading) => {
    if (leading) await updateAtIndex({ ...name, type }, operation, leading, content.value.strong);
    else if (operation.patch) await ask(path('/v1/documents/{bucket}/{key}', name), { method: 'PATCH', body: operation.patch });
    else await update([{ ...name, type, do: operation }]);
    await content.read();
    if (operation.assign || type === 'json') toast('Saved.');
    if (content.value.objects.length !== objects.length) reload();
  };
  return h('section', { class: 'card', 'data-key': open.address },
    h('div', { class: 'head' }, h('h2', { id: 'opened', tabindex: '-1', class: 'mono wrap' }, text(key)),
      content.value?.strong && strongMark(),
      h('span', { class: 'right row' },
        objects?.length !== 0 && button('Delete', () => remove(name, reload), { id: 'delete', class: 'plain' }),
        h('a', { id: 'close', class: 'small', href: address(bucket) }, 'Close'))),
    progress(content),
    objects?.length === 0 && h('p', { class: 'quiet' }, 'This key holds nothing.'),
    objects?.length > 1 && h('p', { class: 'conflict' }, 'This key has objects of several types. All are kept; Redis commands see one of them.'),
    objects?.map(object => objectView(object, types.find(each => each.name === object.type), apply(object.type), render)),
    objects?.length > 0 && lifetime(name, content));
}

// In a transaction, an index names the element that it named at the begin. That is the one that the
// user saw if the list still begins with the `leading` elements.
async function updateAtIndex(list, operation, leading, isStrong) {
  const transaction = `/v1/transactions/${(await ask('/v1/transactions', { body: {} })).transaction}`;
  try {
    const { objects } = await ask(`${transaction}/read?elements=${leading.length}`, { body: { objects: [list] } });
    if (JSON.stringify(objects[0].value) !== JSON.stringify(leading)) throw new Error('Not removed: the list has changed. Choose the element again.');
    await ask(`${transaction}/commit`, { body: { updates: [{ ...list, do: operation }], unchanged: isStrong ? [list] : undefined } });
  } catch (failed) {
    await ask(transaction, { method: 'DELETE' }).catch(() => {});
    throw failed;
  }
}

async function remove(name, reload) {
  if (!await confirmed(`Delete ${text(name.key)}?`, 'The key is deleted at all replicas.', 'Delete')) return;
  await ask(path(KEY, name), { method: 'DELETE' });
  toast(`Deleted ${text(name.key)}.`);
  location.hash = address(name.bucket);
  reload();
}

function lifetime(name, content) {
  const end = content.value.expires_at;
  const left = (new Date(end) - Date.now()) / 1000;
  // The feed reports an expiry only when the key is collected.
  if (left <= 0) content.refresh(1000);
  const change = options => ask(path(`${KEY}/expiry`, name), options).then(content.read);
  return form({ class: 'lifetime', 'data-key': 'lifetime' }, ({ amount, unit }) => change({ body: { seconds: amount * SECONDS[unit] } }),
    h('span', { class: `small ${end ? 'warn' : 'quiet'}` }, !end ? 'Does not expire'
      : left > 0 ? `Expires in ${duration(left)}, at ${new Date(end).toLocaleString()}` : `Expires at ${end}`),
    field('amount', 'Time to live', { type: 'number', min: 1, required: true, class: '' }),
    h('select', { name: 'unit', 'aria-label': 'Unit' }, Object.keys(SECONDS).map(unit => h('option', {}, unit))),
    h('button', {}, 'Set'),
    end && button('Never expire', () => change({ method: 'DELETE' }), { id: 'persist' }));
}

function objectView(object, type, act, render) {
  const noun = (object.type === 'register_mv' ? 'value' : 'element') + (object.size === 1 ? '' : 's');
  return h('div', { class: 'object', 'data-key': object.type },
    h('p', { class: 'type', title: type && `${type.name}: ${type.meaning}` }, typeName(object.type), object.size > 0 && ` · ${count(object.size)} ${noun}`,
      object.size > ELEMENTS && `, the first ${ELEMENTS} shown`),
    editor(object, act, render),
    object.hidden && h('div', { class: 'conflict' },
      h('p', {}, 'Written at the same time, and hidden by a later write:'),
      h('ul', { class: 'chips' }, object.hidden.map(each => h('li', { title: `written ${new Date(each.written_at).toLocaleString()}` },
        `${each.part ? text(each.part) + ': ' : ''}${text(each.value)} — ${each.written_by}`)))),
    type && !object.tree && h('details', { 'data-key': 'operations' }, h('summary', {}, 'All operations'), anyOperation(type, act)));
}

const anyOperation = (type, act) => form({}, data => act({ [data.operation]: words(data.arguments) }),
  h('select', { name: 'operation', 'aria-label': 'Operation' }, type.operations.map(each =>
    h('option', { value: each.name, title: each.meaning }, `${each.name} ${each.arguments}`.trim()))),
  field('arguments', 'Arguments', { placeholder: 'one "two words" "\\x80\\r\\n"' }),
  h('button', {}, 'Apply'));
