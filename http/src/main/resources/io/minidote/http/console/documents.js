// Shows a JSON document as a tree, and edits one value at a time.

import { h } from './dom.js';
import { RawJson } from './api.js';
import { button, form } from './controls.js';
import { count } from './numbers.js';

const SHOWN = 500;
const OPEN_LEVELS = 2;

// Values with a longer text begin closed.
const LONG = 5000;

// Reads valid JSON into nodes: `from` and `to` in the text, and for a container `children` with
// their `name` or index. JSON.parse would round long integers, and move names that are numbers.
function parse(source) {
  const token = /\s*("[^"\\]*(?:\\.[^"\\]*)*"|[^\s,:[\]{}]+|\S)/y;
  const next = () => token.exec(source)[1];
  const read = first => {
    const node = { source, first, from: token.lastIndex - first.length };
    if (first === '{' || first === '[') {
      node.children = [];
      for (let word = next(); word !== '}' && word !== ']'; word = next()) {
        if (word === ',') continue;
        const name = first === '{' ? JSON.parse(word) : node.children.length;
        node.children.push(Object.assign(read(first === '{' ? next() && next() : word), { name, parent: node }));
      }
    }
    return Object.assign(node, { to: token.lastIndex });
  };
  return read(next());
}

const textOf = node => node.source.slice(node.from, node.to);
const child = (node, name) => node.children.find(each => each.name === name);

// Reads the content of a key, and gives its document the member `tree`.
export function withTree(body) {
  const content = JSON.parse(body);
  const index = content.objects.findIndex(each => each.type === 'json');
  if (index >= 0) content.objects[index].tree = child(child(parse(body), 'objects').children[index], 'value');
  return content;
}

const jsonField = (label, text) => h('textarea', { name: 'json', class: 'wide', placeholder: label, 'aria-label': label, spellcheck: 'false', required: true,
  rows: Math.min(12, Math.ceil((text.length + 1) / 60)) }, text);

function checked(text) {
  try {
    JSON.parse(text);
  } catch (failed) {
    throw new Error(`This is no JSON; a text needs "quotes". ${failed.message}`);
  }
  return new RawJson(text);
}

export const newDocument = () => ({ fields: jsonField('{"name": "Ann"}', ''), operation: ({ json }) => ({ set: ['$', checked(json)] }) });

// The shown document, the paths whose state the user has toggled, and the value that is edited.
let view = {};

// `act` applies an operation or a patch, and `render` shows the page again.
export function documentEditor(tree, act, render) {
  if (view.address !== location.hash) view = { address: location.hash, toggled: new Set() };
  return h('ul', { class: 'tree' }, line(tree, '$', 0, { act, render }));
}

const pathTo = (parent, name) => `${parent}[${typeof name === 'number' ? name : `"${name.replace(/["\\]/g, '\\$&')}"`}]`;
const kind = first => ({ '"': 'string', t: 'word', f: 'word', n: 'word' })[first[0]] ?? 'number';

const pointer = nodes => nodes.map(({ name }) => `/${String(name).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');

// An index names the same element only while the elements up to it stay as they are. So the patch
// for a value in an array begins with tests of these, in the outermost array.
function placeOf(node, level) {
  const way = [];
  for (let each = node; way.length < level; each = each.parent) way.unshift(each);
  const at = way.findIndex(each => typeof each.name === 'number');
  const leading = at < 0 ? [] : way[at].parent.children.slice(0, way[at].name + 1);
  return { target: pointer(way), tests: leading.map(each => ({ op: 'test', path: pointer([...way.slice(0, at), each]), value: new RawJson(textOf(each)) })) };
}

function save({ path, target, tests }, value, act) {
  if (tests.length === 0) return act({ set: [path, value] });
  return act({ patch: [...tests, { op: 'replace', path: target, value }] }).catch(failed => {
    throw /the test fails|leads to no value/.test(failed.message)
      ? new Error('Not saved: the array has changed since you began to edit. Cancel, and edit the element again.') : failed;
  });
}

function line(node, path, level, page) {
  const change = step => () => {
    step();
    page.render();
    document.querySelector('.tree textarea')?.focus();
  };
  const { children, first } = node;
  const isOpen = children?.length > 0 && (level === 0 || (level < OPEN_LEVELS && node.to - node.from < LONG)) !== view.toggled.has(path);
  const name = level === 0 ? '$' : typeof node.name === 'number' ? node.name : JSON.stringify(node.name);
  const size = children && `${first}${children.length ? ` ${count(children.length)} ` : ''}${first === '{' ? '}' : ']'}`;
  const isEdited = view.edited?.path === path;
  return h('li', { 'data-key': path },
    h('div', { class: 'node' },
      children?.length ? button(isOpen ? '▾' : '▸', change(() => view.toggled.delete(path) || view.toggled.add(path)),
        { class: 'plain fold', 'aria-expanded': String(isOpen), 'aria-label': `Content of ${path}` }) : h('span', { class: 'fold' }),
      h('span', { class: 'name quiet' }, name),
      h('span', { class: children ? 'quiet' : `scalar ${kind(first)}` }, size ?? (first.length > LONG ? `${first.slice(0, LONG)}…` : first)),
      !isEdited && button('Edit', change(() => { view.edited = { path, text: textOf(node), ...placeOf(node, level) }; }), { class: 'plain edit', 'aria-label': `Edit ${path}` })),
    isEdited && editing(node, path, page),
    isOpen && h('ul', {}, children.slice(0, SHOWN).map(each => line(each, pathTo(path, each.name), level + 1, page)),
      children.length > SHOWN && h('li', { class: 'quiet' }, `${count(children.length - SHOWN)} more are not shown.`)));
}

function editing(node, path, { act, render }) {
  const close = () => {
    view.edited = undefined;
    render();
  };
  return form({ class: 'entry', 'data-key': 'editing' }, ({ json }) => save(view.edited, checked(json), act).then(close),
    jsonField(`Value of ${path}`, view.edited.text),
    h('button', { class: 'main' }, 'Save'),
    button('Cancel', close),
    view.edited.text !== textOf(node) && h('p', { class: 'warn small', role: 'status' }, 'The stored value has changed since you began to edit.'));
}
