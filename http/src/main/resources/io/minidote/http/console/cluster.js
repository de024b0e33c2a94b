// The view of the cluster: advice, links, the lag of each member, and rates.

import { h, toast } from './dom.js';
import { administer } from './api.js';
import { advice, isPresent } from './advice.js';
import { edgeList, isEdge } from './edges.js';
import { bytes, count, duration } from './numbers.js';
import { replicasOfKey } from './replicas.js';
import { shards } from './shards.js';
import { siteMap, siteNames } from './sites.js';

// Above this number of members, they are shown only in a table.
const ON_MAP = 9;
const IN_MATRIX = 60;

// Seconds. With a smaller lag, an update is only on its way, and the member is not behind.
const ON_THE_WAY = 1;

// The same for a member at another site, which may report only once a second.
const ON_THE_WAY_IF_DISTANT = 3;

export function clusterView(state) {
  const status = withCuts(state);
  const all = status.members.filter(isPresent).map(withLag(status)).sort(bySiteAndName);
  const members = all.filter(member => !isEdge(member)).map(withoutIdleLink(status));
  return [
    h('div', { class: 'advice', 'data-key': 'advice' }, advice(status)),
    state.shards && shards(state.shards),
    h('div', { class: 'columns', 'data-key': 'map' },
      siteNames(members).filter(Boolean).length > 1 ? sites(state, status, members)
        : members.length > 1 && members.length <= ON_MAP ? map(state, members) : wall(members, all.length > members.length),
      replicasOfKey(state)),
    edges(state, members, all.filter(isEdge)),
    charts(state.pulse),
    h('section', { class: 'card', 'data-key': 'members' },
      h('div', { class: 'head' }, h('h2', {}, all.length > members.length ? 'Hubs' : 'Members'),
        h('span', { class: 'quiet small' }, `cluster ${status.cluster}`)),
      h('div', { class: 'scroll' }, table(state, members))),
    nearGroups(status.near),
    strongKeys(status.strong),
    matrix(status, members),
    resources(status),
  ];
}

// Includes cuts that were made at the other end of a link.
function withCuts(state) {
  const status = state.nodes.get('');
  const self = short(status.replica);
  const cutting = [...state.nodes.values()]
    .filter(each => each?.members.some(member => member.name === self && member.cut_off))
    .map(each => short(each.replica));
  const members = status.members.map(member => ({ ...member, cut_off: member.cut_off || cutting.includes(member.name) }));
  return { ...status, members };
}

function withLag(status) {
  const here = status.members.find(member => member.self)?.site;
  return member => ({ ...member, lags: member.lag_seconds > (member.site === here ? ON_THE_WAY : ON_THE_WAY_IF_DISTANT) });
}

// An edge talks to one hub. The others are not down, and it knows little of them.
const withoutIdleLink = status => hub => (status.node_role === 'edge' && hub.name !== status.uplink
  ? { name: hub.name, replica: hub.replica, site: hub.site, state: hub.state, cut_off: hub.cut_off, isIdle: true } : hub);

// Numeric order: n2 precedes n10.
const names = new Intl.Collator('en', { numeric: true });
const bySiteAndName = (a, b) => names.compare(a.site ?? '', b.site ?? '') || names.compare(a.name, b.name);

const short = replica => replica.split('#')[0];

const condition = member => (!member.self && member.connected === false ? 'bad' : member.lags ? 'warn' : '');

// Replaces the map if there are too many members for it, or only one.
function wall(members, hasEdges) {
  return h('section', { class: 'card' },
    h('div', { class: 'head' }, h('h2', {}, 'Links')),
    members.length > 1
      ? [h('p', { class: 'quiet' }, `${members.filter(each => each.connected).length} of ${members.length - 1} other members are connected.`),
        h('ul', { class: 'wall' }, members.map(each => h('li', { class: 'pill' }, h('span', { class: `dot ${condition(each)}` }), each.name)))]
      : [h('p', { class: 'quiet' }, hasEdges ? 'The cluster has one hub. Another one joins it with:' : 'This node is alone. Another one joins it with:'),
        h('p', { class: 'mono' }, 'minidote serve --node-name NAME --join HOST:7800')]);
}

// --- links

// Combines the state of each link as both of its nodes report it.
function links(state, members) {
  const known = new Map();
  for (const status of state.nodes.values()) {
    if (!status || status.node_role === 'edge') continue;
    const from = short(status.replica);
    for (const member of status.members) {
      if (member.self || member.connected === undefined) continue;
      const pair = [from, member.name].sort().join(' ');
      const before = known.get(pair) ?? { up: true, cut: false };
      known.set(pair, { up: before.up && member.connected, cut: before.cut || member.cut_off });
    }
  }
  const all = [];
  members.forEach((a, i) => members.slice(i + 1).forEach(b =>
    all.push({ a, b, ...known.get([a.name, b.name].sort().join(' ')) })));
  return all;
}

function sites(state, status, members) {
  const owner = ({ a, b }) => owning(state, a.name, b.name) ?? owning(state, b.name, a.name);
  const cutting = state.pulse?.test_faults && {
    isPossible: owner,
    cut: link => act(owner(link).node, ['cut', owner(link).peer]),
    heal: ({ a, b }) => heal(state, a.name, b.name),
  };
  return siteMap({ status, statuses: [...state.nodes.values()].filter(Boolean), members, links: links(state, members), describe, cutting });
}

// An edge goes offline by cutting its links to all hubs.
function edges(state, hubs, members) {
  const switching = state.pulse?.test_faults && {
    isPossible: edge => owning(state, edge.name),
    offline: async edge => {
      for (const hub of hubs) await administer(['cut', hub.name], owning(state, edge.name).node);
      toast(`${edge.name} is offline`);
    },
    online: edge => act(owning(state, edge.name).node, ['heal', 'all', '--timeout', '5 s']),
  };
  return edgeList({ hubs, edges: members, statuses: [...state.nodes.values()].filter(Boolean), switching });
}

function map(state, members) {
  const places = new Map(members.map((member, i) => [member.name, place(i, members.length)]));
  const busy = state.pulse?.link_bytes_per_second.at(-1) > 3000;
  const lines = links(state, members);
  return h('section', { class: 'card' },
    h('div', { class: 'head' }, h('h2', {}, 'Links'),
      state.pulse?.test_faults && h('span', { class: 'quiet small' }, 'cut one: both sides still accept writes')),
    h('div', { class: 'map' },
      h('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none', 'aria-hidden': 'true' },
        lines.flatMap(({ a, b, up, cut }) => {
          const [from, to] = [places.get(a.name), places.get(b.name)];
          const at = { x1: from.x, y1: from.y, x2: to.x, y2: to.y };
          return [
            h('line', { ...at, class: up ? '' : up === undefined ? 'unknown' : 'cut' }),
            h('line', { ...at, class: up && busy ? 'flow' : 'unknown', visibility: up && busy ? 'visible' : 'hidden' }),
          ];
        })),
      members.map(member => node(member, places.get(member.name))),
      lines.map(link => linkButton(state, link, places))));
}

function place(i, all) {
  const angle = (2 * Math.PI * i) / all - Math.PI / 2 + (all === 2 ? Math.PI / 2 : 0);
  const flat = all === 3 ? 1.12 : 1;
  return { x: 50 - 33 * flat * Math.cos(angle), y: (all === 3 ? 58 : 50) + 38 * Math.sin(angle) };
}

const at = ({ x, y }) => ({ left: `${x}%`, top: `${y}%` });

function describe(member) {
  const isDown = !member.self && member.connected === false;
  const lacks = member.lacks_updates ?? 0;
  const isBehind = lacks > 0 && member.lags;
  const said = member.self ? 'this node' : member.state !== 'member' ? member.state : member.isIdle ? 'hub'
    : isBehind ? `lacks ${count(lacks)} · ${duration(member.lag_seconds)}` : isDown ? 'not heard' : 'up to date';
  return { said, edge: isDown ? 'bad-edge' : isBehind ? 'warn-edge' : '' };
}

function node(member, where) {
  const { said, edge } = describe(member);
  return h('div', { class: `place ${edge} ${member.self ? 'here' : ''}`, style: at(where), 'data-key': member.name },
    h('b', {}, member.name), h('span', {}, said));
}

function linkButton(state, { a, b, up, cut }, places) {
  const [from, to] = [places.get(a.name), places.get(b.name)];
  const where = at({ x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 });
  const owner = owning(state, a.name, b.name) ?? owning(state, b.name, a.name);
  const name = `${a.name} and ${b.name}`;
  return h('div', { class: 'link', style: where, 'data-key': name },
    state.pulse?.test_faults && owner && (cut
      ? h('button', { class: 'cut', 'aria-label': `Heal the link of ${name}`, on: { click: () => heal(state, a.name, b.name) } }, 'Heal')
      : h('button', { 'aria-label': `Cut the link of ${name}`, on: { click: () => act(owner.node, ['cut', owner.peer]) } }, 'Cut')));
}

// The node whose console accepts requests about a link.
function owning(state, name, peer) {
  for (const [node, status] of state.nodes) {
    if (status && short(status.replica) === name) return { node, peer };
  }
  return undefined;
}

// Heals a link at both ends, because either may have cut it.
async function heal(state, a, b) {
  for (const owner of [owning(state, a, b), owning(state, b, a)]) {
    const member = owner && state.nodes.get(owner.node)?.members.find(each => each.name === owner.peer);
    if (member?.cut_off) await act(owner.node, ['heal', owner.peer, '--timeout', '5 s']);
  }
}

async function act(node, words) {
  const { said } = await administer(words, node);
  toast(said);
}

// --- charts

function charts(pulse) {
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
  const now = print(values.at(-1) ?? 0);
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

// --- tables

function table(state, members) {
  const faults = state.pulse?.test_faults;
  const hasSites = members.some(member => member.site);
  return h('table', {},
    h('thead', {}, h('tr', {}, ['Member', ...(hasSites ? ['Site'] : []), 'State', 'Link'].map(name => h('th', { scope: 'col' }, name)),
      ['Lacks', 'Lag', 'Ahead', 'Unconfirmed', 'Heard', 'Round trip', 'Catch-up', 'Sent', 'Received'].map(name => h('th', { scope: 'col', class: 'num' }, name)),
      faults && h('th', {}))),
    h('tbody', {}, members.map(member => h('tr', { 'data-key': member.replica ?? member.name },
      h('td', {}, h('b', {}, member.name)),
      hasSites && h('td', {}, member.site ?? ''),
      h('td', {}, member.state),
      h('td', {}, link(member)),
      number(member.lacks_updates), cell(member.lag_seconds > 0 && duration(member.lag_seconds) + (member.lag_or_more ? ' +' : '')),
      number(member.ahead_updates), number(member.self ? undefined : member.unconfirmed_updates),
      cell(!member.self && member.heard_seconds_ago !== undefined && `${duration(member.heard_seconds_ago)} ago`),
      cell(member.round_trip_seconds !== undefined && `${count(Math.round(1000 * member.round_trip_seconds))} ms`),
      cell(member.catch_up_seconds >= 1 && duration(member.catch_up_seconds)),
      cell(member.sent_bytes !== undefined && sent(member)),
      cell(member.received_bytes !== undefined && bytes(member.received_bytes)),
      faults && h('td', { class: 'num' }, !member.self && h('button', { class: 'plain', 'aria-label': `${member.cut_off ? 'Heal' : 'Cut'} the link to ${member.name}`, on: { click: () => (member.cut_off ? heal(state, short(state.nodes.get('').replica), member.name) : act('', ['cut', member.name])) } }, member.cut_off ? 'Heal' : 'Cut'))))));
}

const cell = content => h('td', { class: 'num' }, content || h('span', { class: 'quiet' }, '–'));
const number = value => cell(value > 0 && count(value));

const sent = member => (member.wire_bytes < member.uncompressed_bytes
  ? [bytes(member.uncompressed_bytes), h('div', { class: 'quiet small' }, `${bytes(member.wire_bytes)} compressed`)]
  : bytes(member.sent_bytes));

function link(member) {
  if (member.self) return h('span', { class: 'quiet' }, 'here');
  if (member.cut_off) return [h('span', { class: 'dot bad' }), ' cut'];
  if (member.connected === undefined) return h('span', { class: 'quiet' }, '–');
  return [h('span', { class: `dot ${member.connected ? '' : 'bad'}` }), member.connected ? ' up' : ' down'];
}

// The number of updates of each member that another one lacks.
function matrix(status, members) {
  const others = members.filter(member => member.lacks_updates_of).slice(0, IN_MATRIX);
  const lacking = others.filter(member => member.lacks_updates > 0 && member.lags);
  if (lacking.length === 0) return null;
  const origins = members.filter(member => member.replica).slice(0, IN_MATRIX);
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

function nearGroups(near) {
  if (!near || (near.members.length < 2 && near.distant.length === 0)) return null;
  const primary = near.primary ? `${near.primary}${near.via ? `, reached through ${near.via}` : ''}` : 'none at the moment';
  const distant = near.distant.map(group => group.members.join(', ') + (group.primary && group.members.length > 1 ? ` with the primary ${group.primary}` : ''));
  return card('near', 'Near group', [
    ['Act as one Redis', near.members.join(', ')],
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
    ['Not yet stable', `${count(status.unstable_updates)} updates`],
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
