// Buttons, forms, tables and questions that several views use.

import { h, toast } from './dom.js';
import { isSame, notationFor, NOTATIONS } from './bytes.js';
import { draftRemover, keepDraft } from './drafts.js';
import { moment } from './numbers.js';

export const button = (name, click, props) => h('button', { ...props, type: 'button', on: { click } }, name);

// A button whose place another action takes when it has worked. It ignores the second click of a double click.
export const singleButton = (name, click, props) => button(name, event => event.detail < 2 && click(event), props);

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
      const removers = fields.filter(each => !each.matches('select')).map(draftRemover);
      const outcome = await submit(Object.fromEntries(fields.map(each => [each.name, each.parse ? each.parse() : each.value])));
      if (outcome !== false && fields.every((each, i) => each.value === typed[i])) {
        removers.forEach(remove => remove());
        fields.forEach(clear);
      }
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
export function bytesField(name, label, { stored = '', required } = {}) {
  let notation;
  let chosen;
  let printed;
  let base; // the stored value at the begin of the edit
  const area = h('textarea', { name, required, placeholder: label, 'aria-label': label, spellcheck: 'false' });
  const choice = h('select', { 'aria-label': `Notation of ${label}`, on: { change: convert } },
    Object.entries(NOTATIONS).map(([value, { title }]) => h('option', { value }, title)));
  const note = h('p', { class: 'warn small', role: 'status', hidden: true }, 'The stored value has changed since you began to edit.');
  const whole = h('div', { class: 'bytes', 'data-key': `${name} ${label}` }, area, choice, note);

  function print(value) {
    notation = NOTATIONS[chosen]?.fits(value) ? chosen : notationFor(value);
    choice.value = notation;
    area.value = NOTATIONS[notation].print(value);
    resize();
  }

  function resize() {
    area.rows = Math.min(12, Math.max(2, area.value.split('\n', 12).length, Math.ceil(area.value.length / 80)));
  }

  function convert() {
    try {
      const value = area.parse();
      if (!NOTATIONS[choice.value].fits(value)) throw new Error('This notation cannot show these bytes. Escapes and Hex can.');
      const wasEdited = area.value !== printed;
      chosen = choice.value;
      print(value);
      printed = wasEdited ? undefined : area.value;
      keepDraft(area);
    } catch (failed) {
      choice.value = notation;
      toast(failed.message, true);
    }
  }

  area.parse = () => NOTATIONS[notation].parse(area.value);
  area.restore = () => {
    note.hidden = true;
    base = whole.stored;
    print(base);
    printed = area.value;
  };
  Object.defineProperty(area, 'draft', {
    get: () => (area.value === printed ? undefined : { text: area.value, notation, base }),
    set: draft => {
      ({ notation, base } = draft);
      area.value = draft.text;
      choice.value = notation;
      note.hidden = isSame(base, whole.stored);
      resize();
    },
  });
  whole.stored = stored;
  whole.adopt = now => {
    if (isSame(whole.stored, now.stored)) return;
    whole.stored = now.stored;
    if (area.draft) note.hidden = isSame(base, now.stored);
    else area.restore();
  };
  // Most versions of the field never enter the page, and printing a large value takes long.
  queueMicrotask(() => whole.isConnected && !notation && area.restore());
  return whole;
}

export const table = (heads, lines) => h('div', { class: 'scroll' }, h('table', {},
  h('thead', {}, h('tr', {}, heads.map(each => h('th', { scope: 'col' }, each)))), h('tbody', {}, lines)));

// The problem of a Reading, or a note while its first reply is missing.
export const progress = ({ value, problem, readAt }) => (problem
  ? h('p', { class: 'conflict', role: 'alert', 'data-key': 'problem' }, problem.message, value && `. This is the state of ${moment(readAt)}.`)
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
