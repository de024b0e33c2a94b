// Shows and edits the values of each data type.

import { h } from './dom.js';
import { fieldName, text } from './bytes.js';
import { button, bytesField, field, form, table } from './controls.js';
import { documentEditor, newDocument } from './documents.js';

// The fields that give an object of a type content, and the operation for their values.
export function entry(type) {
  const element = () => bytesField('element', 'new element');
  const pair = () => [field('name', 'field'), bytesField('value', 'value')];
  if (type === 'string' || type.startsWith('register')) return { fields: bytesField('value', 'value'), operation: ({ value }) => ({ assign: [value] }) };
  if (type.startsWith('counter')) return { fields: field('number', 'number', { required: true }), operation: ({ number }) => ({ increment: number.trim() }) };
  if (type.startsWith('flag')) return { fields: h('p', { class: 'quiet' }, 'A new flag is on.'), operation: () => 'enable' };
  if (type.startsWith('set') || type === 'hyperloglog') return { fields: element(), operation: data => ({ add: [data.element] }) };
  if (type === 'sequence') return { fields: element(), operation: data => ({ insert: [-1, data.element] }) };
  if (type.startsWith('map')) return { fields: pair(), operation: ({ name, value }) => ({ update: [name, 'string', 'assign', value] }) };
  if (type === 'stream') return { fields: pair(), operation: ({ name, value }) => ({ append: [name, value] }) };
  if (type === 'json') return newDocument();
  if (type !== 'sorted_set') return undefined;
  return { fields: [field('score', 'score', { required: true }), bytesField('member', 'member')], operation: ({ score, member }) => ({ add: [score.trim(), member] }) };
}

// `act` applies an operation, such as {add: ['milk']}. One with an index also gets the elements up to it.
export function editor({ type, value, tree }, act, render) {
  if (tree) return documentEditor(tree, act, render);
  if (type === 'string') return [/^(0|-?[1-9][0-9]{0,18})$/.test(value) && number(value, act), writing(value, act)];
  if (type === 'register_lww') return writing(value, act);
  if (type === 'register_mv') return value.length < 2 ? writing(value[0], act) : [severalValues(value, act), adding(type, 'Save', act)];
  if (type.startsWith('counter')) return number(text(value), act);
  if (type.startsWith('flag')) return flag(value, act);
  if (type.startsWith('set')) return [set(type, value, act), adding(type, 'Add', act)];
  if (type === 'sorted_set') return [sortedSet(value, act), adding(type, 'Add', act)];
  if (type === 'sequence') return [sequence(value, act), adding(type, 'Append', act)];
  if (type.startsWith('map')) return [map(type, value, act), adding(type, 'Set', act)];
  if (type === 'stream') return [stream(value, act), adding(type, 'Append', act)];
  return [h('p', { class: 'value large' }, text(value)), entry(type) && adding(type, 'Add', act)];
}

function adding(type, verb, act) {
  const { fields, operation } = entry(type);
  return form({ class: 'entry', 'data-key': 'adding' }, data => act(operation(data)), fields, h('button', { class: 'main' }, verb));
}

const writing = (stored, act) => form({ class: 'entry', 'data-key': 'writing' }, ({ value }) => act({ assign: [value] }),
  bytesField('value', 'Value', stored ?? ''), h('button', { class: 'main' }, 'Save'));

const number = (value, act) => h('div', { class: 'row' }, h('span', { class: 'value large' }, value),
  button('−1', () => act({ decrement: 1 }), { 'aria-label': 'Subtract 1' }),
  button('+1', () => act({ increment: 1 }), { 'aria-label': 'Add 1' }));

const severalValues = (values, act) => h('div', { class: 'conflict' },
  h('p', {}, 'Replicas wrote different values at the same time. Choose one, or write another:'),
  h('div', { class: 'row', style: { margin: '8px 0' } }, values.map(value => button(text(value), () => act({ assign: [value] }), { class: 'mono' }))));

const flag = (value, act) => h('div', { class: 'row' }, h('span', { class: `value large ${value ? 'good' : 'quiet'}` }, value ? 'on' : 'off'),
  value ? button('Disable', () => act('disable')) : button('Enable', () => act('enable')));

// The second click of a double click is ignored, because the next element has moved under it.
const removal = (name, remove) => button('×', event => event.detail < 2 && remove(), { class: 'plain', 'aria-label': `Remove ${name}` });
const cell = value => h('td', { class: 'mono wrap' }, text(value));
const last = content => h('td', { class: 'num' }, content);

const set = (type, elements, act) => h('ul', { class: 'chips' }, elements.map(element => h('li', { 'data-key': text(element) }, text(element),
  type === 'set_go' ? '\u2002' : removal(text(element), () => act({ remove: [element] })))));

const sortedSet = (members, act) => table(['Member', 'Score', ''], members.map(({ member, score }) => h('tr', { 'data-key': text(member) },
  cell(member), h('td', {}, text(score)), last(removal(text(member), () => act({ remove: [member] }))))));

// A list of single characters may be a text.
const sequence = (elements, act) => [
  elements.length > 1 && elements.every(element => typeof element === 'string' && /^.$/su.test(element))
    && h('details', { 'data-key': 'text' }, h('summary', {}, 'As one text'), h('p', { class: 'value' }, elements.join(''))),
  table(['Index', 'Element', ''], elements.map((element, i) => h('tr', {},
    h('td', { class: 'quiet' }, String(i)), cell(element), last(removal(`element ${i}`, () => act({ delete: [i, 1] }, elements.slice(0, i + 1)))))))];

// An entry has an id, followed by fields and values in turn.
const stream = (entries, act) => table(['Entry', 'Fields', ''], entries.map(([id, ...words]) => h('tr', { 'data-key': id },
  h('td', { class: 'mono' }, id),
  h('td', { class: 'mono wrap' }, h('dl', { class: 'pairs' }, words.map((word, i) => h(i % 2 ? 'dd' : 'dt', {}, text(word))))),
  last(removal(id, () => act({ delete: [id] }))))));

function map(type, fields, act) {
  const lines = Object.entries(fields).flatMap(([name, held]) => Object.entries(held).map(([of, value]) => ({ name: fieldName(name), of, value })));
  return table(['Field', 'Type', 'Value', ''], lines.map(({ name, of, value }) => h('tr', { 'data-key': `${text(name)} ${of}` },
    cell(name), h('td', { class: 'type' }, of), cell(value),
    last(type === 'map_rr' && removal(text(name), () => act({ remove: [name, of] }))))));
}
