// The map of a few hubs with their links, and the buttons that cut and heal these.

import { h } from './dom.js';
import { singleButton } from './controls.js';
import { count, duration } from './numbers.js';

// Above this number of hubs, the map has no room for buttons. The table of members then has them.
export const WITH_BUTTONS = 5;

// The state of a hub as this node sees it: a few words, and their color.
export function describe(hub, { status, self, links }) {
  if (hub.self) return { said: 'this node', color: '' };
  if (hub.state !== 'member') return { said: hub.state, color: 'warn' };
  const isAtEdge = status.node_role === 'edge';
  if (isAtEdge && links.isCutOff(hub.name)) return { said: 'cut off', color: 'bad' };
  if (hub.isIdle) return isMissed(hub.name, links) ? { said: 'not heard', color: 'bad' } : { said: 'hub', color: 'off' };
  const link = links.between(self, hub.name);
  const lag = hub.lags && hub.lacks_updates > 0 && `lacks ${count(hub.lacks_updates)} · ${duration(hub.lag_seconds)}`;
  if (hub.connected && !link.isCut) return lag ? { said: lag, color: 'warn' } : { said: isAtEdge ? 'uplink' : 'up to date', color: '' };
  const relay = links.relayOf(link);
  if (relay) return { said: `through ${relay}`, color: 'warn' };
  return { said: links.isCutOff(hub.name) ? 'cut off' : status.near?.stopped.includes(hub.name) ? 'stopped' : 'not heard', color: 'bad' };
}

// Whether a hub does not answer this browser, and all its reported links are down.
function isMissed(name, links) {
  const reported = links.of(name).filter(link => link.up !== undefined);
  return !links.statusOf(name) && reported.length > 0 && reported.every(link => !link.up);
}

// A hub's own status is the latest news of its role. A hub that is alone in its group needs no mark.
export function primaryMark({ name }, { status, links }) {
  const { members, primary } = (links.statusOf(name) ?? status).near ?? {};
  return primary === name && members.length > 1
    && h('small', { class: 'badge strong', title: 'It runs the commands of the Redis clients of its near group.' }, 'primary');
}

export function linkButton(link, { links, mayCut }, style = '') {
  if (!mayCut || !links.canCut(link) || (link.up === false && !link.isCut)) return null;
  const [verb, done] = link.isCut ? ['Heal', 'healed'] : ['Cut', 'cut'];
  const name = `link of ${link.a} and ${link.b}`;
  return singleButton(`${verb} link`, () => links[link.isCut ? 'heal' : 'cut']([link], `The ${name} is ${done}.`),
    { class: `${style} ${link.isCut ? 'cut' : ''}`, 'aria-label': `${verb} the ${name}` });
}

// Cuts or heals all links of a hub to the others.
export function cutOffButton(name, { links, mayCut }, style = '') {
  const own = links.of(name);
  if (!mayCut || !own.every(links.canCut) || (own.every(link => link.up === false) && !links.isCutOff(name))) return null;
  return links.isCutOff(name)
    ? singleButton('Reconnect', () => links.heal(own, `The links of ${name} are healed.`), { class: `${style} cut`, 'aria-label': `Reconnect ${name}` })
    : singleButton('Cut off', () => links.cut(own, `${name} is cut off.`), { class: style, 'aria-label': `Cut off ${name}` });
}

// `isBusy` tells whether the links of this node carry updates.
export function map(cluster, isBusy) {
  const { hubs, links, self } = cluster;
  const places = new Map(hubs.map((hub, i) => [hub.name, place(i, hubs.length)]));
  const hasButtons = hubs.length <= WITH_BUTTONS;
  const all = links.ofHubs.map(link => ({ ...link, from: places.get(link.a), to: places.get(link.b), relay: links.relayOf(link) }));
  return h('section', { class: 'card' },
    h('div', { class: 'head' }, h('h2', {}, 'Links'),
      cluster.mayCut && h('span', { class: 'quiet small' }, 'cut a node off: both sides still accept writes')),
    h('div', { class: `map ${hubs.length > 3 ? 'tall' : ''}` },
      h('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none', 'aria-hidden': 'true' },
        all.flatMap(({ a, b, from, to, up, relay }) => {
          const ends = { x1: from.x, y1: from.y, x2: to.x, y2: to.y };
          return [h('line', { ...ends, class: up ? '' : up === undefined ? 'unknown' : relay ? 'relayed' : 'cut' }),
            up && isBusy && [a, b].includes(self) && h('line', { ...ends, class: 'flow' })];
        })),
      hubs.map(hub => node(hub, places.get(hub.name), cluster, hasButtons)),
      hasButtons && all.map(link => h('div', { class: 'link', style: at(along(link, hubs.length)), 'data-key': `${link.a} and ${link.b}` },
        linkButton(link, cluster), link.relay && h('small', { class: 'warn' }, 'relayed')))),
    all.some(link => link.up === undefined) && h('p', { class: 'quiet small' }, 'The state of a grey link is not known: neither of its nodes answers this browser.'));
}

function place(i, all) {
  const angle = (2 * Math.PI * i) / all - Math.PI / 2 + (all === 2 ? Math.PI / 2 : 0);
  const flat = all === 3 ? 1.12 : 1;
  return { x: 50 - 33 * flat * Math.cos(angle), y: all === 3 ? 61 + 45 * Math.sin(angle) : 50 + 38 * Math.sin(angle) };
}

// The diagonals of a square cross in their middles.
function along({ from, to }, all) {
  const share = all === 4 && Math.abs(from.x + to.x - 100) + Math.abs(from.y + to.y - 100) < 1 ? 0.38 : 0.5;
  return { x: from.x + share * (to.x - from.x), y: from.y + share * (to.y - from.y) };
}

const at = ({ x, y }) => ({ left: `${x}%`, top: `${y}%` });

function node(hub, where, cluster, hasButton) {
  const { said, color } = describe(hub, cluster);
  return h('div', { class: `place ${color}-edge ${hub.self ? 'here' : ''}`, style: at(where), 'data-key': hub.name },
    h('b', {}, hub.name), h('span', {}, said), hasButton && cutOffButton(hub.name, cluster), primaryMark(hub, cluster));
}
