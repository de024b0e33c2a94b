// The view of the cluster: advice, links, the lag of each member, and rates.

import { h } from './dom.js';
import { advice, unheard } from './advice.js';
import { charts } from './charts.js';
import { edgeList } from './edges.js';
import { Links } from './links.js';
import { cutOffButton, describe, linkButton, map, WITH_BUTTONS } from './map.js';
import { isEdge, membersOf, short } from './members.js';
import { bytes, count, duration } from './numbers.js';
import { Paging } from './paging.js';
import { replicasOfKey } from './replicas.js';
import { shards } from './shards.js';
import { siteMap, siteNames } from './sites.js';

// Above this number of members, they are shown only in a table.
const ON_MAP = 9;
const IN_MATRIX = 60;

const paging = new Paging('members');

export function clusterView(state) {
  const status = state.nodes.get('');
  const all = membersOf(status);
  const hubs = all.filter(member => !isEdge(member)).map(withoutIdleLink(status));
  const edges = all.filter(isEdge);
  const mayCut = Boolean(state.pulse?.test_faults) && state.may('minidote.admin');
  const cluster = { status, self: short(status.replica), hubs, edges, links: new Links(state.nodes), mayCut, render: state.render };
  const { shown, controls } = paging.of(hubs, hub => `${hub.name} ${hub.site ?? ''}`, state.render);
  return [
    h('div', { class: 'advice', 'data-key': 'advice' }, advice(status, cluster.links)),
    state.shards && shards(state.shards),
    h('div', { class: 'columns', 'data-key': 'map' },
      hasSiteMap(hubs) ? siteMap(cluster)
        : hubs.length > 1 && hubs.length <= ON_MAP ? map(cluster, state.pulse?.link_bytes_per_second.at(-1) > 3000) : wall(cluster),
      replicasOfKey(state, all)),
    edgeList(cluster),
    charts(state.pulse),
    h('section', { class: 'card', 'data-key': 'members' },
      h('div', { class: 'head' }, h('h2', {}, edges.length ? 'Hubs' : 'Members'),
        h('span', { class: 'quiet small' }, `as ${cluster.self} sees them; cluster ${status.cluster}`)),
      controls,
      h('div', { class: 'scroll' }, table(cluster, shown))),
    nearGroups(cluster),
    strongKeys(status.strong),
    matrix(hubs),
    resources(status),
  ];
}

const hasSiteMap = hubs => siteNames(hubs).filter(Boolean).length > 1;

// An edge talks to one hub. The others are not down, and it knows little of them.
const withoutIdleLink = status => hub => (status.node_role === 'edge' && hub.name !== status.uplink
  ? { name: hub.name, replica: hub.replica, site: hub.site, state: hub.state, isIdle: true } : hub);

// Replaces the map if there are too many members for it, or only one.
function wall(cluster) {
  const { hubs, edges, self } = cluster;
  const others = hubs.filter(hub => !hub.self);
  return h('section', { class: 'card' },
    h('div', { class: 'head' }, h('h2', {}, 'Links')),
    hubs.length > 1
      ? [h('p', { class: 'quiet' }, `${self} is connected to ${others.filter(each => each.connected).length} of ${others.length} other members.`),
        h('ul', { class: 'wall' }, hubs.map(hub => [hub, describe(hub, cluster)]).map(([hub, { said, color }]) =>
          h('li', { class: 'pill', title: said }, h('span', { class: `dot ${color}` }), hub.name)))]
      : [h('p', { class: 'quiet' }, edges.length ? 'The cluster has one hub. Another one joins it with:' : 'This node is alone. Another one joins it with:'),
        h('p', { class: 'mono' }, 'minidote serve --node-name NAME --join HOST:7800')]);
}

// --- tables

function table(cluster, members) {
  const { links, self } = cluster;
  const hasSites = members.some(member => member.site);
  const hasButtons = cluster.mayCut && (hasSiteMap(cluster.hubs) || cluster.hubs.length > WITH_BUTTONS);
  return h('table', {},
    h('thead', {}, h('tr', {}, ['Member', ...(hasSites ? ['Site'] : []), 'State', 'Link'].map(name => h('th', { scope: 'col' }, name)),
      hasButtons && h('th', {}),
      ['Lacks', 'Lag', 'Ahead', 'Unconfirmed', 'Heard', 'Round trip', 'Catch-up', 'Sent', 'Received'].map(name => h('th', { scope: 'col', class: 'num' }, name)))),
    h('tbody', {}, members.map(member => h('tr', { 'data-key': member.replica ?? member.name },
      h('td', {}, h('b', {}, member.name)),
      hasSites && h('td', {}, member.site ?? ''),
      h('td', {}, member.state),
      h('td', {}, link(member, cluster)),
      hasButtons && h('td', {}, cutOffButton(member.name, cluster, 'plain'), !member.self && linkButton(links.between(self, member.name), cluster, 'plain')),
      number(member.lacks_updates), cell(member.lag_seconds > 0 && duration(member.lag_seconds) + (member.lag_or_more ? ' +' : '')),
      number(member.ahead_updates), number(member.self ? undefined : member.unconfirmed_updates),
      cell(!member.self && member.heard_seconds_ago !== undefined && `${duration(member.heard_seconds_ago)} ago`),
      cell(member.connected && !links.between(self, member.name).isCut && member.round_trip_seconds !== undefined && `${count(Math.round(1000 * member.round_trip_seconds))} ms`),
      cell(member.catch_up_seconds >= 1 && duration(member.catch_up_seconds)),
      cell(member.sent_bytes !== undefined && sent(member)),
      cell(member.received_bytes !== undefined && bytes(member.received_bytes))))));
}

const cell = content => h('td', { class: 'num' }, content || h('span', { class: 'quiet' }, '–'));
const number = value => cell(value > 0 && count(value));

const sent = member => (member.wire_bytes < member.uncompressed_bytes
  ? [bytes(member.uncompressed_bytes), h('div', { class: 'quiet small' }, `${bytes(member.wire_bytes)} compressed`)]
  : bytes(member.sent_bytes));

function link(member, { links, self }) {
  if (member.self) return h('span', { class: 'quiet' }, 'here');
  const between = links.between(self, member.name);
  if (!between.isCut && member.connected === undefined) return h('span', { class: 'quiet' }, '–');
  if (!between.isCut && member.connected) return [h('span', { class: 'dot' }), ' up'];
  const isRelayed = links.relayOf(between);
  return [h('span', { class: `dot ${isRelayed ? 'warn' : 'bad'}` }), between.isCut ? ' cut' : ' down', isRelayed && ', relayed'];
}

// The number of updates of each member that another one lacks.
function matrix(members) {
  const others = members.filter(member => member.lacks_updates_of).slice(0, IN_MATRIX);
  const lacking = others.filter(member => member.lacks_updates > 0 && member.lags);
  if (lacking.length === 0) return null;
  // An edge or a former member has a column only if its updates are missing.
  const missing = lacking.flatMap(member => Object.keys(member.lacks_updates_of));
  const origins = [...new Set([...members.map(member => member.replica).filter(Boolean), ...missing])].slice(0, IN_MATRIX)
    .map(replica => ({ replica, name: short(replica) }));
  return h('section', { class: 'card', 'data-key': 'matrix' },
    h('div', { class: 'head' }, h('h2', {}, 'Missing updates'),
      h('span', { class: 'quiet small' }, 'a row for each member that is behind, a column for the origin of the updates')),
    h('div', { class: 'scroll' }, h('table', { class: 'matrix' },
      h('thead', {}, h('tr', {}, h('th', {}), origins.map(each => h('th', { scope: 'col' }, each.name)))),
      h('tbody', {}, lacking.map(member => h('tr', {}, h('th', { scope: 'row' }, member.name),
        origins.map(origin => {
          const lacks = member.lacks_updates_of[origin.replica] ?? 0;
          return h('td', {}, h('span', { class: lacks ? 'some' : '', title: `${member.name} lacks ${lacks} updates of ${origin.name}` }, lacks ? count(lacks) : '·'));
        })))))));
}

function compared(comparison) {
  if (comparison?.seconds_ago === undefined) return 'none yet';
  const { seconds_ago: ago, keys, differing_keys: differing, skipped_keys: skipped, absent } = comparison;
  return `${duration(ago)} ago: ${count(differing)} of ${count(keys)} keys differ${skipped ? `, ${count(skipped)} skipped` : ''}`
    + (absent.length ? `, without ${absent.map(short).join(', ')}` : '');
}

function nearGroups({ status, links }) {
  const { near } = status;
  if (!near || (near.members.length < 2 && near.distant.length === 0)) return null;
  const primary = near.primary ? `${near.primary}${near.via ? `, reached through ${near.via}` : ''}` : 'none at the moment';
  const distant = near.distant.map(group => group.members.join(', ') + (group.primary && group.members.length > 1 ? ` with the primary ${group.primary}` : ''));
  const missing = [...near.stopped, ...unheard(status, links)];
  return card('near', 'Near group', [
    ['Act as one Redis', near.members.filter(name => !missing.includes(name)).join(', ')],
    ...(missing.length ? [['Not heard', missing.join(', ')]] : []),
    ['Primary', primary],
    ['Relayed connections', count(near.relayed_connections)],
    ...(distant.length ? [['Distant groups', distant.join('; ')]] : []),
  ]);
}

function strongKeys(strong) {
  if (!strong?.voters) return null;
  return card('strong', 'Strong keys', [
    ['Patterns', strong.keys.map(key => `${key.database}/${key.pattern}`).join(', ')],
    ['Leader', strong.leader ? short(strong.leader) : 'none'],
    ['Voters', strong.voters.map(short).join(', ') + (strong.pending_voters?.length ? `; changing to ${strong.pending_voters.map(short).join(', ')}` : '')],
    ['Quorum', `${strong.quorum ? 'yes' : 'no'}, ${strong.reachable_voters} of ${strong.pending_voters?.length || strong.voters.length} voters reachable`],
    ['Requests', `${count(strong.done)} done, ${count(strong.refused)} refused, ${count(strong.unknown)} unknown`],
  ]);
}

function resources(status) {
  const { memory, log, snapshot } = status;
  const share = memory.used / memory.max;
  const facts = [
    ['Data in memory', [`${bytes(memory.used)} of ${bytes(memory.max)}`,
      h('div', { class: `bar ${share > 0.9 ? 'bad' : share > 0.75 ? 'warn' : ''}` }, h('i', { style: { width: `${Math.min(100, 100 * share)}%` } }))]],
    ['Operation log', `${bytes(log.disk_bytes)} on disk, the last ${duration(log.oldest_seconds)}`],
    ['Snapshots', `${bytes(snapshot.disk_bytes)}${snapshot.seconds_ago === undefined ? '' : `, the newest ${duration(snapshot.seconds_ago)} old`}`],
    ['Not yet stable', `${count(status.unstable_updates)} ${status.unstable_updates === 1 ? 'update' : 'updates'}`],
    ['Requests', `${count(status.requests.queued)} queued, ${count(status.requests.waiting)} waiting for a clock, ${count(status.requests.watches)} ${status.requests.watches === 1 ? 'watch' : 'watches'}`],
    ['Last comparison', compared(status.comparison)],
    ['Running for', duration(status.up_seconds)],
  ];
  return card('resources', `Resources of ${short(status.replica)}`, facts);
}

function card(key, title, facts) {
  return h('section', { class: 'card', 'data-key': key }, h('div', { class: 'head' }, h('h2', {}, title)),
    h('dl', { class: 'facts' }, facts.map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value)))));
}
