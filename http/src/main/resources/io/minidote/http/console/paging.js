// Shows a long list one page at a time, with a filter.

import { h } from './dom.js';
import { button } from './controls.js';
import { exact } from './numbers.js';

export const PAGE = 100;

// Shorter lists get no filter.
const SHORT = 20;

// The buttons keep their places and the focus at the ends of the list.
export function pager({ offset, size = PAGE, total }, turn) {
  if (size === 0 || (offset === 0 && total <= size)) return null;
  const last = Math.max(0, offset + Math.floor((total - 1 - offset) / size) * size);
  const to = (name, next, isPossible) => button(name, () => isPossible && turn(next), { class: 'plain', 'aria-disabled': !isPossible && 'true', 'data-key': name });
  return h('span', { class: 'pager row', 'data-key': 'pager' },
    to('First', 0, offset > 0), to('Previous', Math.max(0, offset - size), offset > 0),
    h('span', { class: 'quiet small range', role: 'status' },
      offset < total ? `${exact(offset + 1)}–${exact(Math.min(total, offset + size))}` : 'none', ` of ${exact(total)}`),
    to('Next', offset + size, offset < last), to('Last', last, offset < last));
}

// The page and the filter that the user has chosen for one list.
export class Paging {
  offset = 0;
  filter = '';

  // `things` names the entries of the list.
  constructor(things) {
    this.things = things;
  }

  // Goes back to the last page if the list ends before this one. Returns whether it has.
  fit(total) {
    if (this.offset === 0 || this.offset < total) return false;
    this.toEnd(total);
    return true;
  }

  toEnd(total) {
    this.offset = Math.max(0, Math.ceil(total / PAGE) - 1) * PAGE;
  }

  choose(filter) {
    Object.assign(this, { filter, offset: 0 });
  }

  // `size` counts all entries, and `total` those that match. `offset` is that of the entries that are shown.
  controls({ size, total, offset = this.offset }, changed) {
    if (size <= SHORT && !this.filter) return null;
    const input = event => {
      this.choose(event.target.value);
      changed();
    };
    const turn = next => {
      this.offset = next;
      changed();
    };
    return h('div', { class: 'paging row', 'data-key': 'paging' },
      h('input', { type: 'search', value: this.filter, placeholder: `Filter ${this.things}`, 'aria-label': `Filter ${this.things}`, autocomplete: 'off', on: { input } }),
      pager({ offset, total }, turn) ?? (this.filter && h('span', { class: 'quiet small range', role: 'status' }, `${exact(total)} of ${exact(size)} match`)));
  }

  // For a list that the browser has as a whole: the `shown` entries, and their `controls`.
  of(all, textOf, render) {
    const matches = this.filter ? all.filter(each => textOf(each).includes(this.filter)) : all;
    this.fit(matches.length);
    return { shown: matches.slice(this.offset, this.offset + PAGE), controls: this.controls({ size: all.length, total: matches.length }, render) };
  }
}
