// Shows a JSON document as a tree, and edits one value at a time.

import { h } from './dom.js';
import { RawJson } from './api.js';
import { button, confirmed, form } from './controls.js';
import { discardDrafts } from './drafts.js';
import { count } from './numbers.js';
import { Paging } from './paging.js';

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

// Reads the content of a key, and gives its document the members `tree`, and `exact` with its text.
export function withTree(body) {
  const content = JSON.parse(body);
  const index = content.objects.findIndex(each => each.type === 'json');
  if (index < 0) return content;
  const tree = child(child(parse(body), 'objects').children[index], 'value');
  Object.assign(content.objects[index], { tree, exact: textOf(tree) });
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

// For each document that was open, by its address: the paths whose state the user has toggled, the
// paging of its containers, and the value that is edited.
const views = new Map();

export function forgetEdit(address) {
  discardDrafts(address, 'json');
  delete views.get(address)?.edited;
}

// `tree` is undefined if the document is gone. The form for an edit lies above the tree, so it stays
// when its line is deleted, closed or on another page.
export function documentEditor(tree, page) {
  if (!views.has(page.address)) views.set(page.address, { toggled: new Set(), pagings: new Map() });
  const view = views.get(page.address);
  const edited = page.act && view.edited;
  const lines = tree && h('ul', { class: 'tree', 'data-key': 'tree' }, line(tree, '$', 0, { ...page, view }));
  return [edited && editing(tree, edited, page), lines];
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
  const tests = leading.map(each => ({ op: 'test', path: pointer([...way.slice(0, at), each]), value: new RawJson(textOf(each)) }));
  return { names: way.map(each => each.name), target: pointer(way), tests };
}

function save({ path, target, tests }, value, act) {
  if (tests.length === 0) return act({ set: [path, value] });
  return act({ patch: [...tests, { op: 'replace', path: target, value }] }).catch(failed => {
    throw /the test fails|leads to no value/.test(failed.message)
      ? new Error('Not saved: the array has changed since you began to edit. Cancel, and edit the element again.') : failed;
  });
}

function line(node, path, level, page) {
  const { view, render } = page;
  const toggle = () => {
    if (!view.toggled.delete(path)) view.toggled.add(path);
    render();
  };
  const edit = async () => {
    const area = document.querySelector('[data-key^=editing] textarea');
    if (area && area.value !== view.edited.text && !await confirmed(`Discard the draft of ${view.edited.path}?`, 'It is not saved.', 'Discard')) return;
    forgetEdit(page.address);
    view.edited = { path, text: textOf(node), ...placeOf(node, level) };
    render();
    document.querySelector('[data-key^=editing] textarea')?.focus();
  };
  const { children, first } = node;
  const isOpen = children?.length > 0 && (level === 0 || (level < OPEN_LEVELS && node.to - node.from < LONG)) !== view.toggled.has(path);
  const name = level === 0 ? '$' : typeof node.name === 'number' ? node.name : JSON.stringify(node.name);
  const size = children && `${first}${children.length ? ` ${count(children.length)} ` : ''}${first === '{' ? '}' : ']'}`;
  const isEdited = view.edited?.path === path;
  return h('li', { 'data-key': path },
    h('div', { class: `node ${isEdited ? 'edited' : ''}` },
      children?.length ? button(isOpen ? '▾' : '▸', toggle, { class: 'plain fold', 'aria-expanded': String(isOpen), 'aria-label': `Content of ${path}` })
        : h('span', { class: 'fold' }),
      h('span', { class: 'name quiet' }, name),
      h('span', { class: children ? 'quiet' : `scalar ${kind(first)}` }, size ?? (first.length > LONG ? `${first.slice(0, LONG)}…` : first)),
      page.act && !isEdited && button('Edit', edit, { class: 'plain edit', 'aria-label': `Edit ${path}` })),
    isOpen && content(children, path, level, page));
}

function content(children, path, level, page) {
  const { pagings } = page.view;
  if (!pagings.has(path)) pagings.set(path, new Paging(path));
  const { shown, controls } = pagings.get(path).of(children, each => (typeof each.name === 'number' ? '' : `${each.name} `) + textOf(each), page.render);
  return h('ul', {}, controls && h('li', { 'data-key': 'controls' }, controls), shown.map(each => line(each, pathTo(path, each.name), level + 1, page)));
}

const find = (tree, names) => names.reduce((node, name) => (node?.children ? child(node, name) : undefined), tree);

function editing(tree, edited, { address, act, render }) {
  const close = () => {
    forgetEdit(address);
    render();
    [...document.querySelectorAll('.tree .edit')].find(each => each.ariaLabel === `Edit ${edited.path}`)?.focus();
  };
  const node = find(tree, edited.names);
  const hasPlace = edited.names.length === 0 || find(tree, edited.names.slice(0, -1))?.children;
  const submit = ({ json }) => {
    if (!hasPlace) throw new Error(`Not saved: the container of ${edited.path} no longer exists.`);
    return save(edited, checked(json), act).then(close);
  };
  const notice = !node ? tree && 'This value was deleted since you began to edit.' : edited.text !== textOf(node) && 'The stored value has changed since you began to edit.';
  return form({ class: 'entry editing', 'data-key': `editing ${edited.path}` }, submit,
    h('p', { class: 'mono quiet wrap' }, edited.path),
    jsonField(`Value of ${edited.path}`, edited.text),
    h('button', { class: 'main' }, 'Save'),
    button('Cancel', close),
    notice && h('p', { class: 'warn small', role: 'status' }, notice));
}
