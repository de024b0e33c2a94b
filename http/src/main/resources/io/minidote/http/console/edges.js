// The edges of a cluster, each under its uplink.

import { h } from './dom.js';
import { singleButton } from './controls.js';
import { isOnline, isScoped, listed, short } from './members.js';
import { count, duration } from './numbers.js';
import { Paging } from './paging.js';

const paging = new Paging('edges');

// The state of an edge. Its own status is the latest news of it. Without that, the hub with the
// latest contact names the uplink, and the uplink knows whether their link still works.
export function contact(edge, links) {
  const own = links.statusOf(edge.name);
  const age = ({ contact_seconds_ago: ago }) => ago ?? Number.MAX_VALUE;
  const at = status => status.members.find(each => each.replica === edge.replica);
  const [latest] = links.statuses.map(at).filter(each => each?.online !== undefined).sort((a, b) => age(a) - age(b));
  const { online, uplink, contact_seconds_ago: ago, unsent_updates: unsent } = own ?? latest ?? {};
  const hub = !own && links.statusOf(uplink);
  const cuts = links.of(edge.name).filter(link => link.isCut);
  const { scope } = [own, ...links.statuses.filter(status => status.node_role !== 'edge')].filter(Boolean).map(at).find(Boolean) ?? {};
  return { ...edge, scope, online: online && !cuts.some(link => link.b === uplink) && (!hub || isOnline(at(hub) ?? latest, hub)), uplink, ago, unsent, cuts };
}

function tile(edge, { links, mayCut }) {
  const own = links.of(edge.name);
  const isCutOff = links.isCutOff(edge.name);
  const facts = [edge.site, edge.state !== 'member' && edge.state,
    isCutOff ? 'cut off' : edge.cuts.length > 0 && `cut from ${listed(edge.cuts.map(link => link.b))}`,
    edge.online === false && edge.ago !== undefined && `last contact ${duration(edge.ago)} ago`, edge.unsent > 0 && `${count(edge.unsent)} unsent`];
  const button = (label, action, done) => singleButton(label, () => links[action](own, done), { 'aria-label': `${label}: ${edge.name}` });
  return h('li', { 'data-key': edge.replica, class: edge.self ? 'here' : '' },
    h('span', { class: `dot ${edge.online ? '' : 'off'}` }), h('b', {}, edge.name),
    h('span', { class: 'quiet small' }, facts.filter(Boolean).join(' · ')),
    mayCut && [edge.online && own.every(links.canCut) && button('Take offline', 'cut', `${edge.name} is cut off.`),
      edge.cuts.length > 0 && button(isCutOff ? 'Bring online' : 'Heal', 'heal', `The links of ${edge.name} are healed.`)],
    isScoped(edge) && h('span', { class: 'scope mono quiet' }, edge.scope));
}

export function edgeList(cluster) {
  const { hubs, edges, links, render } = cluster;
  if (edges.length === 0) return null;
  const { shown, controls } = paging.of(edges, edge => `${edge.name} ${edge.site ?? ''}`, render);
  const all = shown.map(edge => contact(edge, links));
  const groups = [
    ...hubs.map(hub => [`Through ${hub.name}`, all.filter(edge => edge.online && edge.uplink === hub.name)]),
    ['Offline', all.filter(edge => edge.online === false)],
    ['Known only to the hubs', all.filter(edge => edge.online === undefined)],
  ].filter(([, members]) => members.length > 0);
  return h('section', { class: 'card', 'data-key': 'edges' },
    h('div', { class: 'head' }, h('h2', {}, 'Edges'), h('span', { class: 'quiet small' }, 'an edge needs no link to serve, and no hub waits for it')),
    controls,
    h('div', { class: 'edges' }, groups.map(([title, members]) =>
      h('div', { 'data-key': title }, h('h3', {}, title), h('ul', {}, members.map(edge => tile(edge, cluster)))))));
}

// The advice of an edge's own console.
export function* uplinkTroubles(status) {
  if (status.online !== false) return;
  const since = status.contact_seconds_ago === undefined ? '' : `; its last contact was ${duration(status.contact_seconds_ago)} ago`;
  const unsent = status.unsent_updates ? ` ${count(status.unsent_updates)} of its updates ${status.unsent_updates > 1 ? 'have' : 'has'} reached no hub yet.` : '';
  yield ['warn', `${short(status.replica)} is offline${since}`, (status.serving ? 'It serves its clients.' : '') + unsent];
}
