// The content of one key at one node, read again whenever it changes.

import { ask, follow, path, Reading } from './api.js';
import { inUrl } from './bytes.js';
import { withTree } from './documents.js';

export const KEY = '/v1/keys/{bucket}/{key}';

// The address of a bucket, or of a key in it, in the console.
export const address = (...names) => `#/data/${names.map(inUrl).join('/')}`;

// The times at which the key and the fields of its maps expire, in milliseconds.
const ends = ({ expires_at: end, objects }) => [Date.parse(end),
  ...objects.filter(({ type }) => type.startsWith('map')).flatMap(({ value }) => Object.values(value).map(held => held.expiry))].filter(each => each > 0);

// A value also has the parameters that `choice` has returned for it, which select its elements.
export class LiveKey extends Reading {
  constructor({ node, bucket, key }, rights, choice, render) {
    super(async () => {
      const chosen = choice();
      return { ...await ask(path(KEY, { bucket, key, ...chosen }), { node, parse: withTree }), ...chosen };
    }, render);
    this.stop = follow({ node, bucket, key }, this, () => rights.may('minidote.watch'));
  }

  // Must be called regularly. The feed reports an expiry only when the content is collected.
  look() {
    if (this.problem || (this.value && ends(this.value).some(end => end <= Date.now()))) this.refresh(900);
    return this;
  }
}
