// The rates and latencies of this node in the last minutes.

import { h } from './dom.js';
import { bytes, count, duration } from './numbers.js';

export function charts(pulse) {
  const interval = pulse?.interval_seconds ?? 2;
  const per = values => values ?? [];
  return h('div', { class: 'charts', 'data-key': 'charts' },
    chart('Commands', '/s', count, interval, per(pulse?.commands_per_second)),
    chart('Updates', '/s', count, interval, per(pulse?.updates_per_second)),
    chart('Update latency', 'median', millis, interval, per(pulse?.update_median_ms), per(pulse?.update_p99_ms)),
    chart('Replication', '/s', bytes, interval, per(pulse?.link_bytes_per_second)));
}

const NOTHING = '–';
const millis = value => (value === 0 ? NOTHING : value >= 10_000 ? duration(value / 1000) : value < 1 ? `${Math.round(value * 1000)}\u202fµs` : `${value < 10 ? value.toFixed(1) : Math.round(value)}\u202fms`);

// Minimum number of samples for which a chart has room.
const FEWEST = 30;

function chart(title, unit, print, interval, values, more) {
  const most = Math.max(...values, ...(more ?? []), 0);
  const now = values.length ? print(values.at(-1)) : NOTHING;
  const slots = Math.max(FEWEST, values.length);
  const minutes = Math.max(1, Math.round((values.length * interval) / 60));
  return h('section', { class: 'card chart' },
    h('h2', {}, title),
    h('div', { class: 'now' }, now, now !== NOTHING && [h('small', {}, unit),
      more && h('small', { class: 'warn' }, `${print(more.at(-1) ?? 0)} p99`)]),
    h('svg', { viewBox: `0 0 ${slots} 50`, preserveAspectRatio: 'none', role: 'img', 'aria-label': `${title}: ${now} ${unit}, at most ${print(most)}` },
      h('path', { class: 'area', d: values.length > 1 && `${curve(values, most, slots)} V50 H${slots - values.length + 1} Z` }),
      h('path', { class: 'curve', d: curve(values, most, slots) }),
      more && h('path', { class: 'curve second', d: curve(more, most, slots) })),
    h('div', { class: 'axis' }, h('span', {}, `${minutes} min`), h('span', {}, most > 0 && `max ${print(most)}`)));
}

// One unit of the x axis for each sample, with the newest at the right.
const curve = (values, most, slots) => values.map((value, i) =>
  `${i ? 'L' : 'M'}${slots - values.length + 1 + i} ${(50 - (most ? (46 * value) / most : 0)).toFixed(1)}`).join(' ');
