// Shows and edits the values of each data type.

import { h } from './dom.js';
import { fieldName, text } from './bytes.js';
import { button, bytesField, confirmed, field, form, singleButton, table } from './controls.js';
import { documentEditor, newDocument } from './documents.js';
import { duration, moment } from './numbers.js';
import { PAGE } from './paging.js';

// The fields that give an object of a type content, and the operation for their values. `named`
// is the field whose value places the new element; without it, the element goes to the end.
export function entry(type) {
  const element = () => bytesField('element', 'new element', { required: true });
  const pair = () => [field('name', 'field', { required: true }), bytesField('value', 'value')];
  if (type === 'string' || type.startsWith('register')) return { fields: bytesField('value', 'value'), operation: ({ value }) => ({ assign: [value] }) };
  if (type.startsWith('counter')) return { fields: field('number', 'number', { required: true }), operation: ({ number }) => ({ increment: number.trim() }) };
  if (type.startsWith('flag')) return { fields: h('p', { class: 'quiet' }, 'A new flag is on.'), operation: () => 'enable' };
  if (type.startsWith('set') || type === 'hyperloglog') return { fields: element(), named: 'element', operation: data => ({ add: [data.element] }) };
  if (type === 'sequence') return { fields: element(), operation: data => ({ insert: [-1, data.element] }) };
  if (type.startsWith('map')) return { fields: pair(), named: 'name', operation: ({ name, value }) => ({ update: [name, 'string', 'assign', value] }) };
  if (type === 'stream') return { fields: pair(), operation: ({ name, value }) => ({ append: [name, value] }) };
  if (type === 'json') return newDocument();
  if (type !== 'sorted_set') return undefined;
  return {
    fields: [field('score', 'score', { required: true }), bytesField('member', 'member', { required: true })],
    named: 'member',
    operation: ({ score, member }) => ({ add: [score.trim(), member] }),
  };
}

// An empty value is valid, but is often an Enter too early.
export const isIntended = ({ value }) => value !== '' || confirmed('Store an empty value?', 'The field for the value is empty.', 'Store');

// The stand-in for an object that no longer exists.
export const withoutContent = type => ({ type, isGone: true, size: 0, value: type === 'string' || type === 'register_lww' ? null : [] });

// The time until an expiry, which is given in milliseconds since 1970.
export const expiry = end => (end > Date.now() ? `in ${duration((end - Date.now()) / 1000)}` : 'now');

// `page.act` applies an operation, such as {add: ['milk']}, and is undefined for a user that may not
// write. An operation with an index also gets the elements that the user has seen up to it.
export function editor(object, page) {
  const { type, value, size, isGone } = object;
  const { act } = page;
  if (type === 'json') return documentEditor(object.tree, page);
  if (type === 'string') return [act && /^(0|-?[1-9][0-9]{0,18})$/.test(value) && number(value, act), writing(value, act)];
  if (type === 'register_lww') return writing(value, act);
  if (type === 'register_mv') return [size > 1 && severalValues(value, act), (act || size < 2) && writing(size > 1 ? null : value[0], act)];
  if (type.startsWith('counter')) return !isGone && number(text(value), act);
  if (type.startsWith('flag')) return !isGone && flag(value, act);
  const [shown, verb] = type.startsWith('set') ? [set, 'Add'] : type.startsWith('map') ? [map, 'Set']
    : { sorted_set: [sortedSet, 'Add'], sequence: [sequence, 'Append'], stream: [stream, 'Append'] }[type] ?? [other, 'Add'];
  return [!isGone && shown(object, page), act && entry(type) && adding(type, verb, page)];
}

const other = ({ value }) => h('p', { class: 'value large' }, text(value));

function adding(type, verb, { act, reveal }) {
  const { fields, named, operation } = entry(type);
  const submit = async data => await isIntended(data) && act(operation(data)).then(() => reveal(data[named]));
  return form({ class: 'entry', 'data-key': 'adding' }, submit, fields, h('button', { class: 'main' }, verb));
}

function writing(stored, act) {
  if (!act) return h('p', { class: 'value' }, typeof stored === 'string' && /^[\P{Cc}\n]+$/u.test(stored) ? stored : text(stored ?? null));
  const submit = async data => (stored === '' || await isIntended(data)) && act({ assign: [data.value] });
  return form({ class: 'entry', 'data-key': 'writing' }, submit,
    bytesField('value', 'Value', { stored: stored ?? '' }), h('button', { class: 'main' }, 'Save'));
}

const number = (value, act) => h('div', { class: 'row' }, h('span', { class: 'value large' }, value),
  act && [button('−1', () => act({ decrement: 1 }), { 'aria-label': 'Subtract 1' }), button('+1', () => act({ increment: 1 }), { 'aria-label': 'Add 1' })]);

const severalValues = (values, act) => h('div', { class: 'conflict' },
  h('p', {}, `Replicas wrote different values at the same time${act ? '. Choose one, or write another' : ''}:`),
  act ? h('div', { class: 'row', style: { margin: '8px 0' } }, values.map(value => singleButton(text(value), () => act({ assign: [value] }), { class: 'mono' })))
    : h('ul', { class: 'chips' }, values.map(value => h('li', {}, text(value)))));

const flag = (value, act) => h('div', { class: 'row' }, h('span', { class: `value large ${value ? 'good' : 'quiet'}` }, value ? 'on' : 'off'),
  act && singleButton(value ? 'Disable' : 'Enable', () => act(value ? 'disable' : 'enable')));

// The focus moves to a neighbouring line, and not to its button. So a second Enter removes nothing.
const removal = (name, remove) => singleButton('×', ({ target }) => {
  const own = target.closest('li, tr');
  if (target === document.activeElement) (own.previousElementSibling ?? own.nextElementSibling)?.focus();
  return remove();
}, { class: 'plain', 'aria-label': `Remove ${name}` });

const line = (key, ...cells) => h('tr', { 'data-key': key, tabindex: '-1' }, cells);
const cell = value => h('td', { class: 'mono wrap' }, text(value));
const last = content => h('td', { class: 'num' }, content);

const set = ({ type, value }, { act }) => h('ul', { class: 'chips' }, value.map(element => h('li', { 'data-key': text(element), tabindex: '-1' }, text(element),
  act && type !== 'set_go' && removal(text(element), () => act({ remove: [element] })))));

const sortedSet = ({ value }, { act }) => table(['Member', 'Score', ''], value.map(({ member, score }) => line(text(member),
  cell(member), h('td', {}, text(score)), last(act && removal(text(member), () => act({ remove: [member] }))))));

// A list of single characters may be a text. With a filter, `indexes` has the places of the elements.
function sequence({ value: elements, size, offset, indexes }, { act, mayTransact }) {
  const seen = i => (indexes ? { offset: indexes[i], elements: [elements[i]] } : { offset, elements: elements.slice(0, i + 1) });
  return [
    !indexes && elements.length > 1 && elements.every(element => typeof element === 'string' && /^.$/su.test(element))
      && h('details', { 'data-key': 'text' }, h('summary', {}, size > elements.length ? 'This page as one text' : 'As one text'), h('p', { class: 'value' }, elements.join(''))),
    table(['Index', 'Element', ''], elements.map((element, i) => {
      const index = indexes?.[i] ?? offset + i;
      return line(undefined, h('td', { class: 'quiet' }, String(index)), cell(element),
        last(act && mayTransact && removal(`element ${index}`, () => act({ delete: [index, 1] }, seen(i)))));
    }))];
}

// An entry has an id, followed by fields and values in turn.
const stream = ({ value }, { act }) => table(['Entry', 'Fields', ''], value.map(([id, ...words]) => line(id,
  h('td', { class: 'mono' }, id),
  h('td', { class: 'mono wrap' }, h('dl', { class: 'pairs' }, words.map((word, i) => h(i % 2 ? 'dd' : 'dt', {}, text(word))))),
  last(act && removal(id, () => act({ delete: [id] }))))));

// The object `expiry` in a field is the time to live of its string. The node sends only the first
// elements of a collection in a field.
function map({ type, value: fields }, { act }) {
  const lines = Object.entries(fields).flatMap(([name, { expiry: end, ...held }]) =>
    Object.entries(held).map(([of, value]) => ({ name: fieldName(name), of, value, end: of === 'string' && end > 0 && Number(end) })));
  const [hasTypes, hasEnds] = [lines.some(each => each.of !== 'string'), lines.some(each => each.end)];
  const mayHaveMore = value => typeof value === 'object' && Object.keys(value ?? {}).length >= PAGE;
  return table(['Field', ...hasTypes ? ['Type'] : [], 'Value', ...hasEnds ? ['Expires'] : [], ''], lines.map(({ name, of, value, end }) => line(`${text(name)} ${of}`,
    cell(name), hasTypes && h('td', { class: 'type' }, of),
    h('td', { class: 'mono wrap' }, text(value), mayHaveMore(value) && h('div', { class: 'quiet small' }, `At most ${PAGE} elements are shown.`)),
    hasEnds && h('td', { class: end ? 'warn' : 'quiet', title: end && moment(end) }, end ? expiry(end) : '–'),
    last(act && type === 'map_rr' && removal(text(name), () => act({ remove: [name, of] }))))));
}
