// The map of a cluster with sites: a column for each site, and the route of one origin's updates.

import { h } from './dom.js';
import { singleButton } from './controls.js';
import { describe, primaryMark } from './map.js';
import { listed, short } from './members.js';
import { bytes } from './numbers.js';

// Pixels. Routes between sites run above the columns and through the gaps; those within a site at
// the right of its nodes.
const [WIDTH, GAP, TOP, HEAD, ROW, NODE_HEIGHT, LEFT, RIGHT, BEND] = [160, 18, 22, 36, 54, 46, 9, 26, 7];

// The name of the origin whose route is shown.
let chosen;

const siteOf = member => member.site ?? '';

export const siteNames = members => [...new Set(members.map(siteOf))].sort();

// The known steps of an origin's updates, each from a source to a member.
function route(origin, members, statuses) {
  const steps = new Map();
  for (const { replica, sources } of statuses) {
    const source = sources?.[origin.replica];
    if (source) steps.set(short(replica), { from: short(source), to: short(replica) });
  }
  for (const { from } of [...steps.values()]) {
    if (from !== origin.name && !statuses.some(each => short(each.replica) === from)) steps.set(from, { from: origin.name, to: from, isAssumed: true });
  }
  return [...steps.values()].filter(({ from, to }) => [from, to].every(name => members.some(each => each.name === name)));
}

// A path along horizontal and vertical lines, with round corners and an arrowhead.
function arrow(points) {
  const toward = ([x, y], [toX, toY]) => [x + BEND * Math.sign(toX - x), y + BEND * Math.sign(toY - y)];
  const corners = points.slice(1, -1).map((each, i) => `L${toward(each, points[i])} Q${each} ${toward(each, points[i + 2])}`);
  const [x, y] = points.at(-1);
  const back = x + 5 * Math.sign(points.at(-2)[0] - x);
  return `M${points[0]} ${corners.join(' ')} L${x},${y} M${back},${y - 4} L${x},${y} L${back},${y + 4}`;
}

function step({ from, to, isAssumed }, places) {
  const [a, b] = [places.get(from), places.get(to)];
  const isNear = a.x === b.x;
  const edge = a.x + WIDTH - RIGHT;
  const points = isNear ? [[edge, a.y], [edge + 17, a.y], [edge + 17, b.y], [edge + 2, b.y]]
    : [[a.x + LEFT, a.y], [a.x - GAP / 2, a.y], [a.x - GAP / 2, TOP / 3], [b.x - GAP / 2, TOP / 3], [b.x - GAP / 2, b.y], [b.x + LEFT - 2, b.y]];
  return h('path', { class: `${isNear ? 'near' : 'far'} ${isAssumed ? 'assumed' : ''}`, d: arrow(points) }, h('title', {}, `${from} to ${to}`));
}

function column(site, rows, { status, hubs, links, mayCut }) {
  const traffic = status.sites?.find(each => each.name === site);
  const inside = new Set(hubs.filter(hub => siteOf(hub) === site).map(hub => hub.name));
  const outward = links.ofHubs.filter(({ a, b }) => inside.has(a) !== inside.has(b));
  const isCut = outward.every(link => link.isCut);
  const button = (label, action, done) => mayCut && outward.every(links.canCut)
    && singleButton(label, () => links[action](outward, done), { 'aria-label': `${label} site ${site}` });
  return h('div', { class: `site ${isCut ? 'cut' : ''}`, style: { width: `${WIDTH}px`, marginLeft: `${GAP}px` }, 'data-key': `site ${site}` },
    h('h3', { title: site, style: { height: `${HEAD + rows * ROW}px` } }, site || 'no site'),
    traffic && h('dl', { title: `The traffic of ${short(status.replica)} with this site since its start, compressed` },
      h('dt', {}, 'sent to'), h('dd', {}, bytes(traffic.sent_bytes)), h('dt', {}, 'got from'), h('dd', {}, bytes(traffic.received_bytes))),
    !isCut && button('Cut off', 'cut', `The site ${site} is cut off.`),
    outward.some(link => link.isCut) && button('Reconnect', 'heal', `The links of the site ${site} are healed.`));
}

function content(cluster) {
  const { hubs: members, links } = cluster;
  const statuses = links.statuses.filter(status => status.node_role !== 'edge');
  const sites = siteNames(members);
  const groups = sites.map(site => members.filter(each => siteOf(each) === site));
  const rows = Math.max(...groups.map(group => group.length));
  const places = new Map(groups.flatMap((group, i) => group.map((each, row) =>
    [each.name, { x: GAP + i * (WIDTH + GAP), y: TOP + HEAD + row * ROW + NODE_HEIGHT / 2 }])));
  const self = members.find(each => each.self) ?? members[0];
  // A node knows only the routes that lead to itself.
  const origin = members.find(each => each.name === chosen) ?? (statuses.length > 1 ? self : members.find(each => each.site !== self.site));
  const down = links.ofHubs.filter(link => link.up === false).map(({ a, b }) => [a, b]);
  // A cut is known only at the end that has made it.
  const steps = route(origin, members, statuses).filter(({ from, to }) => !down.some(ends => ends.includes(from) && ends.includes(to)));
  const broken = down.map(ends => ends.join('–'));

  function node(member) {
    const { x, y } = places.get(member.name);
    const { said, color } = describe(member, cluster);
    const click = () => {
      chosen = member.name;
      cluster.render();
    };
    return h('button', {
      class: `member ${color}-edge`, 'data-key': member.replica ?? member.name, 'aria-pressed': String(member === origin), title: `${member.name}: ${said}`, on: { click },
      style: { left: `${x + LEFT}px`, top: `${y - NODE_HEIGHT / 2}px`, width: `${WIDTH - LEFT - RIGHT}px`, height: `${NODE_HEIGHT}px` },
    }, h('b', {}, member.name), h('span', {}, said), primaryMark(member, cluster));
  }

  return [
    h('div', { class: 'head' }, h('h2', {}, 'Sites'), h('span', { class: 'quiet small' }, `the route of ${origin.name}'s updates; click a node for its route`)),
    h('div', { class: 'scroll' }, h('div', { class: 'sites', style: { paddingTop: `${TOP}px` } },
      sites.map(site => column(site, rows, cluster)),
      h('svg', { role: 'img', 'aria-label': `Route: ${steps.map(({ from, to }) => `${from} to ${to}`).join(', ') || 'none'}` }, steps.map(each => step(each, places))),
      groups.flat().map(node))),
    h('p', { class: 'legend quiet small' }, h('span', { class: 'far' }, 'between sites'), h('span', { class: 'near' }, 'within a site'),
      steps.some(each => each.isAssumed) && h('span', { class: 'assumed' }, 'assumed')),
    broken.length > 0 && h('p', { class: 'bad small' }, `No link: ${listed(broken)}`),
    statuses.length < members.length && h('p', { class: 'quiet small' }, 'Routes to other nodes appear if these are in http.consoles and answer.'),
  ];
}

export const siteMap = cluster =>
  h('section', { class: `card ${siteNames(cluster.hubs).length > 3 ? 'broad' : ''}`, 'data-key': 'sites' }, content(cluster));
