// One key: its objects, its time to live, and its deletion.

import { h, toast } from './dom.js';
import { ask, path, update } from './api.js';
import { text, words } from './bytes.js';
import { button, confirmed, field, form, progress } from './controls.js';
import { forgetEdit } from './documents.js';
import { discardDrafts, draftsIn } from './drafts.js';
import { editor, expiry, withoutContent } from './editors.js';
import { address, KEY, LiveKey } from './livekey.js';
import { exact, moment } from './numbers.js';
import { PAGE, Paging } from './paging.js';
import { Rights, withinScope } from './rights.js';
import { typeName } from './types.js';

const SECONDS = { seconds: 1, minutes: 60, hours: 3600, days: 86400 };

export const strongMark = () => h('span', { class: 'badge strong', title: 'A majority of the nodes orders the writes of this key.' }, 'strong');

// The page and the filter of each key that was open, by its address.
const pagings = new Map();

// The open key: its address, the user's rights to it, its paging, and its content once the user may read it.
let open;

export function closeKey() {
  open?.content?.stop();
  open = undefined;
}

function openKey(name, { render, reload }) {
  const place = address(name.bucket, name.key);
  if (open?.address !== place) {
    closeKey();
    if (!pagings.has(place)) pagings.set(place, new Paging('elements'));
    open = { name, address: place, rights: new Rights(name, render), paging: pagings.get(place) };
  }
  const { rights, paging } = open;
  rights.look();
  if (!rights.may('minidote.read')) {
    open.content?.stop();
    open.content = undefined;
    return open;
  }
  open.content ??= new LiveKey(name, rights, () => ({ elements: PAGE, offset: paging.offset, contains: paging.filter || undefined }), render);
  // The list of keys shows their types.
  const types = open.content.look().value?.objects.map(each => each.type).join();
  if (open.types !== undefined && types !== undefined && types !== open.types) reload();
  open.types = types;
  return open;
}

export function keyView(context, key) {
  const own = openKey({ bucket: context.bucket, key }, context);
  const { name, rights, content } = own;
  const objects = content?.value?.objects;
  const mayDelete = rights.may('del') && (content ? objects?.length > 0 : true);
  return h('section', { class: 'card', 'data-key': own.address },
    h('div', { class: 'head' }, h('h2', { id: 'opened', tabindex: '-1', class: 'mono wrap' }, text(key)),
      content?.value?.strong && strongMark(),
      objects && !rights.may('minidote.update') && h('span', { class: 'quiet small' }, 'read-only'),
      h('span', { class: 'right row' },
        mayDelete && button('Delete', () => remove(own, context.reload), { id: 'delete', class: 'plain' }),
        h('a', { id: 'close', class: 'small', href: address(name.bucket) }, 'Close'))),
    !content && rights.value ? h('p', { class: 'quiet', role: 'alert' }, 'You may not read this key.', withinScope(rights.value)) : progress(content ?? rights),
    objects && contentView(own, context));
}

function contentView(own, { types, render }) {
  const { content, paging, rights } = own;
  const { objects, offset, contains } = content.value;
  const sizes = { size: Math.max(0, ...objects.map(each => each.size)), total: Math.max(0, ...objects.map(each => each.matches ?? each.size)), offset };
  if (offset === paging.offset && (contains ?? '') === paging.filter && paging.fit(sizes.total)) content.read();
  // An object that is gone stays on the page while it has a draft.
  const drafted = draftsIn(own.address);
  const gone = types.filter(({ name }) => drafted.has(name) && !objects.some(each => each.type === name)).map(({ name }) => withoutContent(name));
  return [
    objects.length + gone.length === 0 && h('p', { class: 'quiet', 'data-key': 'nothing' }, 'This key holds nothing.'),
    objects.length > 1 && h('p', { class: 'conflict', 'data-key': 'several' }, 'This key has objects of several types. All are kept; Redis commands see one of them.'),
    paging.controls(sizes, content.read),
    [...objects, ...gone].map(object => objectView({ ...object, offset }, types.find(each => each.name === object.type), {
      address: own.address,
      act: rights.may('minidote.update') ? (operation, seen) => apply(own, object, operation, seen) : undefined,
      mayTransact: rights.may('minidote.begin'),
      reveal: element => reveal(own, object.type, element),
      render,
    })),
    objects.length > 0 && lifetime(own)];
}

async function apply({ name, content }, { type, isGone }, operation, seen) {
  const [other] = content.value.objects;
  if (isGone && other) throw new Error(`Not saved: this key is now a ${typeName(other.type)}. Delete it, or discard your draft.`);
  if (seen) await updateAtIndex({ ...name, type }, operation, seen, content.value.strong);
  else if (operation.patch) await ask(path('/v1/documents/{bucket}/{key}', name), { method: 'PATCH', body: operation.patch });
  else await update([{ ...name, type, do: operation }]);
  await content.read();
  if (operation.assign || type === 'json') toast('Saved.');
}

// Shows an added element that may lie beyond the page: by a filter for its name, or else at the end.
async function reveal({ content, paging }, type, element) {
  toast('Added.');
  const { size = 0 } = content.value.objects.find(each => each.type === type) ?? {};
  if (size <= PAGE && !paging.filter) return;
  if (element === undefined || size <= PAGE) {
    paging.choose('');
    paging.toEnd(size);
  } else if (typeof element === 'string' && !element.includes('\n')) {
    paging.choose(element);
  }
  await content.read();
}

// In a transaction, an index names the element that it named at the begin. That is the one that the
// user saw if the list still has the `seen` elements, which end with it, at their place.
async function updateAtIndex(list, operation, { offset, elements }, isStrong) {
  const transaction = `/v1/transactions/${(await ask('/v1/transactions', { body: {} })).transaction}`;
  try {
    const { objects } = await ask(path(`${transaction}/read`, { offset, elements: elements.length }), { body: { objects: [list] } });
    if (JSON.stringify(objects[0].value) !== JSON.stringify(elements)) throw new Error('Not removed: the list has changed. Choose the element again.');
    await ask(`${transaction}/commit`, { body: { updates: [{ ...list, do: operation }], unchanged: isStrong ? [list] : undefined } });
  } catch (failed) {
    await ask(transaction, { method: 'DELETE' }).catch(() => {});
    throw failed;
  }
}

async function remove({ name, address: place }, reload) {
  if (!await confirmed(`Delete ${text(name.key)}?`, 'The key is deleted at all replicas.', 'Delete')) return;
  await ask(path(KEY, name), { method: 'DELETE' });
  discardDrafts(place);
  forgetEdit(place);
  toast(`Deleted ${text(name.key)}.`);
  location.hash = address(name.bucket);
  reload();
}

function lifetime({ name, content, rights }) {
  const end = content.value.expires_at;
  const change = options => ask(path(`${KEY}/expiry`, name), options).then(content.read);
  return form({ class: 'lifetime', 'data-key': 'lifetime' }, ({ amount, unit }) => change({ body: { seconds: amount * SECONDS[unit] } }),
    h('span', { class: `small ${end ? 'warn' : 'quiet'}` }, end ? `Expires ${expiry(Date.parse(end))}, at ${moment(end)}` : 'Does not expire'),
    rights.may('expire') && [field('amount', 'Time to live', { type: 'number', min: 1, required: true, class: '' }),
      h('select', { name: 'unit', 'aria-label': 'Unit' }, Object.keys(SECONDS).map(unit => h('option', {}, unit))),
      h('button', {}, 'Set')],
    end && rights.may('persist') && button('Never expire', () => change({ method: 'DELETE' }), { id: 'persist' }));
}

function objectView(object, type, page) {
  const noun = (object.type === 'register_mv' ? 'value' : 'element') + (object.size === 1 ? '' : 's');
  const discard = () => {
    discardDrafts(page.address, object.type);
    forgetEdit(page.address);
    page.render();
  };
  return h('div', { class: `object ${object.isGone ? 'gone' : ''}`, 'data-key': object.type },
    object.isGone && h('p', { class: 'conflict row', role: 'alert', 'data-key': 'gone' },
      h('span', { class: 'wide' }, `This ${typeName(object.type)} was deleted or has expired. Your draft is not saved.`), button('Discard', discard, { id: 'discard' })),
    h('p', { class: 'type', title: type && `${type.name}: ${type.meaning}` }, typeName(object.type), object.size > 0 && ` · ${exact(object.size)} ${noun}`),
    editor(object, page),
    object.hidden && h('div', { class: 'conflict' },
      h('p', {}, 'Written at the same time, and hidden by a later write:'),
      h('ul', { class: 'chips' }, object.hidden.map(each => h('li', { title: `written ${moment(each.written_at)}` },
        `${each.part ? text(each.part) + ': ' : ''}${text(each.value)} — ${each.written_by}`)))),
    page.act && type && object.type !== 'json' && h('details', { 'data-key': 'operations' }, h('summary', {}, 'All operations'), anyOperation(type, page.act)));
}

// An operation without arguments needs no typing, so an Enter too many would apply it.
function anyOperation(type, act) {
  const submit = async data => {
    const { name, arguments: needed, meaning } = type.operations.find(each => each.name === data.operation);
    const given = words(data.arguments);
    if (given.length === 0 && /^[^[]/.test(needed)) throw new Error(`${name} needs arguments: ${needed}`);
    if (given.length === 0 && !await confirmed(`Apply ${name}?`, meaning, 'Apply')) return false;
    await act({ [name]: given });
    return toast('Applied.');
  };
  return form({}, submit,
    h('select', { name: 'operation', 'aria-label': 'Operation' }, type.operations.map(each =>
      h('option', { value: each.name, title: each.meaning }, `${each.name} ${each.arguments}`.trim()))),
    field('arguments', 'Arguments', { placeholder: 'one "two words" "\\x80\\r\\n"' }),
    h('button', {}, 'Apply'));
}
