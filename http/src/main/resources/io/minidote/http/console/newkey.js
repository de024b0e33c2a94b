// The form that creates a key of any type.

import { h, toast } from './dom.js';
import { ask, path, update } from './api.js';
import { text } from './bytes.js';
import { confirmed, field, form } from './controls.js';
import { entry, isIntended } from './editors.js';
import { address, KEY } from './livekey.js';
import { rightsTo, withinScope } from './rights.js';
import { otherOwner } from './shards.js';
import { bothNames, typeName } from './types.js';

// Types whose content a reset does not remove.
const LASTING = ['set_go', 'map_go', 'counter_b'];

let chosen = 'string';

export function newKeyView({ bucket, types, shards, render, reload }) {
  const choose = event => {
    chosen = event.target.value;
    render();
  };
  const submit = async data => {
    if (!otherOwner(shards, data.key)) return await isIntended(data) && create({ bucket, key: data.key }, chosen, entry(chosen).operation(data), reload);
    toast(`${data.key} was not created, because it belongs to another shard.`, true);
    location.hash = address(bucket, data.key);
    return false;
  };
  return h('section', { class: 'card new', 'data-key': 'new' },
    h('div', { class: 'head' }, h('h2', {}, 'New key'), h('span', { class: 'quiet small' }, 'or choose a key to read and edit it')),
    form({ class: 'stack' }, submit,
      h('label', {}, 'Key', field('key', 'Key', { id: 'new-key', placeholder: undefined, required: true })),
      h('label', {}, 'Type', h('select', { name: 'type', on: { change: choose } }, types.filter(({ name }) => entry(name)).map(({ name }) =>
        h('option', { value: name, selected: name === chosen }, bothNames(name))))),
      h('p', { class: 'quiet small' }, types.find(({ name }) => name === chosen)?.meaning),
      h('div', { class: 'stack', 'data-key': chosen }, entry(chosen).fields),
      h('button', { class: 'main' }, 'Create')));
}

// Replaces the old content in the same transaction, so that it stays if the new one is refused.
async function create(name, type, operation, reload) {
  const replaced = await typesToReplace(name);
  if (!replaced) return false;
  await update([...replaced.map(old => ({ ...name, type: old, do: 'reset' })), { ...name, type, do: operation }]);
  toast(`Created ${text(name.key)}.`);
  location.hash = address(name.bucket, name.key);
  reload();
  return true;
}

// Asks if the name is in use. Returns false if the user cancels.
async function typesToReplace(name) {
  const key = text(name.key);
  const rights = await rightsTo(name);
  const { commands } = rights;
  if (!commands.includes('minidote.update')) throw new Error(`You may not write ${key}.${withinScope(rights)}`);
  if (!commands.includes('minidote.read')) {
    return await confirmed(`Write to ${key}?`, 'You may not read this key. If it exists, its value changes.', 'Write') && [];
  }
  const held = (await ask(path(KEY, { ...name, elements: 0 }))).objects.map(each => each.type);
  if (held.length === 0) return [];
  const lasting = held.find(each => LASTING.includes(each));
  if (lasting) throw new Error(`${key} exists, and its ${lasting} cannot be replaced. Choose another name.`);
  return await confirmed(`Replace ${key}?`, `This key exists. Its ${held.map(typeName).join(' and ')} and any time to live are deleted.`, 'Replace') && ['expiry', ...held];
}
