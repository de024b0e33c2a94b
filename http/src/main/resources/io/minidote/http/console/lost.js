// Writes of this node that lost against concurrent ones.

import { h } from './dom.js';
import { typeName } from './types.js';
import { ask, Reading } from './api.js';
import { text } from './bytes.js';
import { progress, table } from './controls.js';
import { address } from './livekey.js';
import { short } from './members.js';
import { primaryNote } from './nodes.js';
import { count, moment } from './numbers.js';
import { Paging } from './paging.js';

let lost;
const paging = new Paging('writes');

export function lostView({ nodes, render }) {
  lost ??= new Reading(() => ask('/v1/lost'), render);
  lost.refresh(900);
  const { count: all, latest } = lost.value ?? {};
  const { shown, controls } = paging.of(latest?.toReversed() ?? [], write => [write.key, write.field, write.value].join(' '), render);
  return [h('section', { class: 'card', 'data-key': 'lost' },
    h('div', { class: 'head' }, h('h2', {}, 'Lost writes')),
    h('p', { class: 'quiet', style: { marginBottom: '12px' } },
      'This node wrote these values while others wrote the same key elsewhere, and the later write won. ',
      'Counters, sets and lists lose nothing: they keep what both did.'),
    primaryNote(nodes, 'Their lost writes are listed there.'),
    progress(lost),
    controls,
    latest?.length === 0 && h('p', {}, 'No write of this node has lost.'),
    latest?.length > 0 && [table(['Database', 'Key', 'Type', 'Value', 'Written', 'Lost to', 'Which wrote'], shown.map(line)),
      all > latest.length && h('p', { class: 'quiet small' }, `The latest ${count(latest.length)} of ${count(all)}.`)])];
}

// The report replaces bytes that are no UTF-8. A link to such a name would open another key.
const link = ({ bucket, key }) => ((bucket + key).includes('\ufffd') ? text(key) : h('a', { href: address(bucket, key) }, text(key)));

const line = write => h('tr', {},
  h('td', { class: 'quiet' }, text(write.bucket)),
  h('td', { class: 'wrap mono' }, link(write), write.field && ` › ${text(write.field)}`),
  h('td', { class: 'quiet' }, typeName(write.type)),
  h('td', { class: 'wrap mono' }, write.value),
  h('td', {}, time(write.written)),
  h('td', {}, short(write.lost_to)),
  h('td', {}, time(write.lost_to_written)));

const time = instant => (Date.parse(instant) ? moment(instant) : 'not known');
