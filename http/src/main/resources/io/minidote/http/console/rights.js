// The rights of the user. The console offers only what they allow, and sends no request that they deny.

import { ask, path, Reading } from './api.js';

// Milliseconds between two questions.
const REFRESH = 2500;

// `place` may have a bucket and a key. Without a key, a right to any key counts.
export const rightsTo = place => ask(path('/v1/rights', place));

export class Rights extends Reading {
  constructor(place, render) {
    super(() => rightsTo(place), render);
  }

  look() {
    this.refresh(REFRESH);
  }

  // False until the node has answered.
  may = command => Boolean(this.value?.commands.includes(command));

  // The same for a command whose reply may name any key.
  mayForAllKeys = command => this.may(command) && this.value.reads_all_keys;
}
