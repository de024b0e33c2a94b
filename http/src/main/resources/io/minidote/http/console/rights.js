// The rights of the user. The console offers only what they allow, and sends no request that they deny.

import { h } from './dom.js';
import { ask, path, Reading } from './api.js';

// Milliseconds between two questions.
const REFRESH = 2500;

// `place` may have a bucket and a key. Without a key, a right to any key counts.
export const rightsTo = (place, node) => ask(path('/v1/rights', place), { node });

// Adds the scope of an edge to the reason for a refusal.
export const withinScope = rights => (rights?.scope ? ` The scope of this edge is: ${rights.scope}.` : '');

// Tells that a list covers only the scope of an edge.
export const scopeNote = scope => scope && h('p', { class: 'quiet small wrap', 'data-key': 'edge' }, `This edge has only its scope: ${scope}`);

export class Rights extends Reading {
  constructor(place, render, node) {
    super(() => rightsTo(place, node), render);
  }

  look() {
    this.refresh(REFRESH);
  }

  // False until the node has answered.
  may = command => Boolean(this.value?.commands.includes(command));

  // The same for a command whose reply may name any key.
  mayForAllKeys = command => this.may(command) && this.value.reads_all_keys;
}
