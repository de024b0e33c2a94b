// Keeps what the user has typed or chosen in a form until it is submitted, also while the form is not shown.
//
// A field is known by its name and the `data-key`s around it. Drafts may contain secrets, so they
// are not stored. A field with more state than its value has a property `draft`.

const drafts = new Map();

const FIELDS = 'form [name]:not([type=password])';

function placeOf(element) {
  const keys = [];
  for (let each = element.closest('[data-key]'); each; each = each.parentElement?.closest('[data-key]')) keys.unshift(each.dataset.key);
  return keys;
}

const idOf = field => JSON.stringify([...placeOf(field), field.name]);

export function keepDraft(field) {
  const isChoice = field.matches('select');
  const state = 'draft' in field ? field.draft : isChoice || field.value !== field.defaultValue ? field.value : undefined;
  if (state === undefined) drafts.delete(idOf(field));
  else drafts.set(idOf(field), { place: placeOf(field), state, isChoice });
}

// A function that forgets the present draft of a field, even if the field has left the page by then.
export function draftRemover(field) {
  const id = idOf(field);
  return () => drafts.delete(id);
}

export function listenToDrafts() {
  for (const type of ['input', 'change']) {
    document.addEventListener(type, ({ target }) => target.matches(FIELDS) && keepDraft(target), { capture: true });
  }
}

// Fills the fields that have just entered the page.
export function restoreDrafts(root) {
  for (const field of root.querySelectorAll(FIELDS)) {
    const id = idOf(field);
    if (field.draftId === id) continue;
    field.draftId = id;
    const draft = drafts.get(id);
    if (!draft) continue;
    field['draft' in field ? 'draft' : 'value'] = draft.state;
    if (!draft.isChoice) field.closest('details')?.setAttribute('open', '');
  }
}

// The `data-key`s directly inside `key` that contain typed text.
export const draftsIn = key => new Set([...drafts.values()].filter(({ place, isChoice }) => !isChoice && place.includes(key))
  .map(({ place }) => place[place.indexOf(key) + 1]));

// Forgets the drafts that lie inside all these `data-key`s.
export function discardDrafts(...keys) {
  drafts.forEach(({ place }, id) => keys.every(key => place.includes(key)) && drafts.delete(id));
}
