// Buttons, forms, tables and questions that several views use.

import { h, toast } from './dom.js';
import { isSame, notationFor, NOTATIONS } from './bytes.js';

export const button = (name, click, props) => h('button', { ...props, type: 'button', on: { click } }, name);

export const field = (name, label, props) =>
  h('input', { name, placeholder: label, 'aria-label': label, class: 'wide mono', autocomplete: 'off', spellcheck: 'false', ...props });

// `submit` gets the values of the fields by name. The input stays if it fails or returns false, and
// if the user has typed on meanwhile.
export function form(props, submit, ...children) {
  return h('form', { ...props, on: { submit: async event => {
    event.preventDefault();
    const { target } = event;
    if (target.isBusy) return;
    target.isBusy = true;
    try {
      const fields = [...target.elements].filter(each => each.name);
      const typed = fields.map(each => each.value);
      const outcome = await submit(Object.fromEntries(fields.map(each => [each.name, each.parse ? each.parse() : each.value])));
      if (outcome !== false && fields.every((each, i) => each.value === typed[i])) fields.forEach(clear);
    } catch (failed) {
      toast(failed.message, true);
    } finally {
      target.isBusy = false;
    }
  } } }, children);
}

function clear(input) {
  if (input.restore) input.restore();
  else if (input.matches('input')) input.value = input.defaultValue;
}

// A field for any bytes, with a choice of notations. It follows the stored value until it is edited.
export function bytesField(name, label, stored = '') {
  let notation;
  let chosen;
  let isEdited = false;
  const area = h('textarea', { name, placeholder: label, 'aria-label': label, spellcheck: 'false', on: { input: () => { isEdited = true; } } });
  const choice = h('select', { 'aria-label': `Notation of ${label}`, on: { change: convert } },
    Object.entries(NOTATIONS).map(([value, { title }]) => h('option', { value }, title)));
  const note = h('p', { class: 'warn small', role: 'status', hidden: true }, 'The stored value has changed since you began to edit.');
  const whole = h('div', { class: 'bytes', 'data-key': `${name} ${label}` }, area, choice, note);

  function print(value) {
    notation = NOTATIONS[chosen]?.fits(value) ? chosen : notationFor(value);
    choice.value = notation;
    area.value = NOTATIONS[notation].print(value);
    area.rows = Math.min(12, Math.max(2, area.value.split('\n', 12).length, Math.ceil(area.value.length / 80)));
  }

  function convert() {
    try {
      const value = area.parse();
      if (!NOTATIONS[choice.value].fits(value)) throw new Error('This notation cannot show these bytes. Escapes and Hex can.');
      chosen = choice.value;
      print(value);
    } catch (failed) {
      choice.value = notation;
      toast(failed.message, true);
    }
  }

  area.parse = () => NOTATIONS[notation].parse(area.value);
  area.restore = () => {
    isEdited = false;
    note.hidden = true;
    print(whole.stored);
  };
  whole.stored = stored;
  whole.adopt = now => {
    if (isSame(whole.stored, now.stored)) return;
    whole.stored = now.stored;
    if (isEdited) note.hidden = false;
    else area.restore();
  };
  // Most versions of the field never enter the page, and printing a large value takes long.
  queueMicrotask(() => whole.isConnected && area.restore());
  return whole;
}

export const table = (heads, lines) => h('div', { class: 'scroll' }, h('table', {},
  h('thead', {}, h('tr', {}, heads.map(each => h('th', { scope: 'col' }, each)))), h('tbody', {}, lines)));

// The problem of a Reading, or a note while its first reply is missing.
export const progress = ({ value, problem }) => (problem ? h('p', { class: 'conflict', role: 'alert', 'data-key': 'problem' }, problem.message)
  : value === undefined && h('p', { class: 'quiet' }, 'Loading…'));

// Asks before an action that cannot be undone. Resolves to true if the user agrees.
export function confirmed(question, detail, action) {
  const dialog = h('dialog', { class: 'card', 'aria-labelledby': 'question' },
    h('h2', { id: 'question' }, question), h('p', { class: 'quiet' }, detail),
    h('div', { class: 'row' }, button('Cancel', () => dialog.close(), { autofocus: true }), button(action, () => dialog.close('yes'), { class: 'danger' })));
  document.body.append(dialog);
  dialog.showModal();
  return new Promise(answer => {
    dialog.addEventListener('close', () => {
      dialog.remove();
      answer(dialog.returnValue === 'yes');
    });
  });
}
