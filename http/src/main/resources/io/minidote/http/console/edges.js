// The edges of a cluster, each under its uplink.

import { h } from './dom.js';
import { count, duration } from './numbers.js';

const short = replica => replica.split('#')[0];

export const isEdge = member => member.role === 'edge';

// An edge's own status is the latest news of it. Without that, a hub's counts.
function contact(edge, statuses) {
  const own = statuses.find(status => status.replica === edge.replica);
  const atHub = statuses.flatMap(status => status.members).find(each => each.replica === edge.replica && each.online !== undefined);
  const { online, uplink, contact_seconds_ago: ago, unsent_updates: unsent } = own ?? atHub ?? {};
  const isCut = Boolean(own?.members.some(member => member.cut_off && !isEdge(member)));
  return { ...edge, online, uplink, ago, unsent, isCut };
}

function tile(edge, switching) {
  const facts = [edge.site, edge.state !== 'member' && edge.state,
    !edge.online && edge.ago !== undefined && `for ${duration(edge.ago)}`, edge.unsent > 0 && `${count(edge.unsent)} unsent`];
  const [label, action] = edge.isCut ? ['Bring online', 'online'] : ['Take offline', 'offline'];
  return h('li', { 'data-key': edge.replica, class: edge.self ? 'here' : '' },
    h('span', { class: `dot ${edge.online ? '' : 'off'}` }), h('b', {}, edge.name),
    h('span', { class: 'quiet small' }, facts.filter(Boolean).join(' · ')),
    switching?.isPossible(edge) && h('button', { 'aria-label': `${label}: ${edge.name}`, on: { click: () => switching[action](edge) } }, label));
}

// `statuses` are those of all nodes that answer. With test.faults, `switching` has the functions that
// take an edge `offline` and bring it `online`.
export function edgeList({ hubs, edges, statuses, switching }) {
  if (edges.length === 0) return null;
  const all = edges.map(edge => contact(edge, statuses));
  const groups = [
    ...hubs.map(hub => [`Through ${hub.name}`, all.filter(edge => edge.online && edge.uplink === hub.name)]),
    ['Offline', all.filter(edge => edge.online === false)],
    ['Known only to the hubs', all.filter(edge => edge.online === undefined)],
  ].filter(([, members]) => members.length > 0);
  return h('section', { class: 'card', 'data-key': 'edges' },
    h('div', { class: 'head' }, h('h2', {}, 'Edges'), h('span', { class: 'quiet small' }, 'an offline edge keeps serving, and no hub waits for it')),
    h('div', { class: 'edges' }, groups.map(([title, members]) =>
      h('div', { 'data-key': title }, h('h3', {}, title), h('ul', {}, members.map(edge => tile(edge, switching)))))));
}

// The advice of an edge's own console.
export function* uplinkTroubles(status) {
  if (status.online !== false) return;
  const since = status.contact_seconds_ago === undefined ? '' : `; its last contact was ${duration(status.contact_seconds_ago)} ago`;
  yield ['warn', `${short(status.replica)} is offline${since}`,
    `It serves its clients. ${count(status.unsent_updates)} of its updates have reached no hub yet.`];
}
