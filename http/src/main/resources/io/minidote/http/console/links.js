// The links between the members, as far as the nodes that answer report them; and their cuts.

import { toast } from './dom.js';
import { administer } from './api.js';
import { isEdge, isPresent, membersOf, short } from './members.js';

const pair = (a, b) => [a, b].sort().join(' ');

// All arguments and results name members by the names of their nodes.
export class Links {
  #reported = new Map();
  #nodes = new Map();

  // For each hub, the hubs that it reaches by links that are seen up, and by those not seen down.
  #surely;
  #perhaps;

  // `nodes` has the status of each node that answers, by its HTTP address.
  constructor(nodes) {
    for (const [address, status] of nodes) {
      this.#nodes.set(short(status.replica), { address, status });
      status.members.filter(member => !member.self && isPresent(member)).forEach(member => this.#add(status, member));
    }
    this.hubs = membersOf(nodes.get('')).filter(member => !isEdge(member)).map(member => member.name);
    this.#surely = this.#sides(up => up);
    this.#perhaps = this.#sides(up => up !== false);
  }

  // An edge talks to one hub, so its other links are idle and not down.
  #add(status, member) {
    const from = short(status.replica);
    const link = this.between(from, member.name);
    if (member.cut_off) link.cutBy = [...link.cutBy, from];
    const isIdle = status.node_role === 'edge' || isEdge(member);
    const up = link.cutBy.length > 0 || link.up === false ? false : isIdle ? undefined : member.connected ?? link.up;
    this.#reported.set(pair(from, member.name), { up, cutBy: link.cutBy });
  }

  #sides(passes) {
    const sides = new Map();
    for (const first of this.hubs) {
      if (sides.has(first)) continue;
      const side = new Set([first]);
      for (const from of side) {
        sides.set(from, side);
        this.hubs.filter(to => !side.has(to) && passes(this.between(from, to).up)).forEach(to => side.add(to));
      }
    }
    return sides;
  }

  // `up` is undefined if neither end has reported it. `cutBy` lists the ends that have cut it.
  between(a, b) {
    const { up, cutBy = [] } = this.#reported.get(pair(a, b)) ?? {};
    return { a, b, up, cutBy, isCut: cutBy.length > 0 };
  }

  get ofHubs() {
    return this.hubs.flatMap((a, i) => this.hubs.slice(i + 1).map(b => this.between(a, b)));
  }

  // The links of a member to all other hubs.
  of(name) {
    return this.hubs.filter(hub => hub !== name).map(hub => this.between(name, hub));
  }

  // The status that a node has given itself; undefined if it does not answer this browser.
  statusOf(name) {
    return this.#nodes.get(name)?.status;
  }

  get statuses() {
    return [...this.#nodes.values()].map(each => each.status);
  }

  // Whether updates pass between two hubs, directly or not; undefined if that depends on links that are not seen.
  joins(a, b) {
    return this.#surely.get(a)?.has(b) || (this.#perhaps.get(a)?.has(b) ? undefined : false);
  }

  // The hubs that pass updates around a link that is down; undefined if none is seen to.
  relayOf({ a, b, up }) {
    if (up !== false || !this.joins(a, b)) return undefined;
    const common = this.hubs.filter(hub => this.between(a, hub).up && this.between(hub, b).up);
    return common.length === 1 ? common[0] : 'other hubs';
  }

  isCutOff(name) {
    const own = this.of(name);
    return own.length > 0 && own.every(link => link.isCut);
  }

  canCut = ({ a, b }) => this.#nodes.has(a) || this.#nodes.has(b);

  async cut(links, done) {
    await Promise.all(links.filter(link => !link.isCut)
      .map(({ a, b }) => (this.#nodes.has(a) ? this.#tell(a, 'cut', b) : this.#tell(b, 'cut', a))));
    toast(done);
  }

  // Either end may have cut a link.
  async heal(links, done) {
    await Promise.all(links.flatMap(({ a, b, cutBy }) => cutBy.map(end => this.#tell(end, 'heal', end === a ? b : a, '--timeout', '5 s'))));
    toast(done);
  }

  #tell(name, ...words) {
    return administer(words, this.#nodes.get(name).address);
  }
}
