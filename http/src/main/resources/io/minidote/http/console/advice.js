// Problems that need the operator's attention, and their remedies.

import { h } from './dom.js';
import { contact, uplinkTroubles } from './edges.js';
import { Links } from './links.js';
import { isEdge, listed, membersOf, short, subject } from './members.js';
import { bytes, duration } from './numbers.js';

// Seconds of lag from which a member needs attention.
const BEHIND = 10;

export function advice(status, links = new Links(new Map([['', status]]))) {
  const found = [...troubles(status, links)];
  return (found.length ? found : [summary(status, links)]).map(each => line(...each));
}

// The state of a cluster without troubles, as far as it is seen.
function summary(status, links) {
  if (status.node_role === 'edge') return ['good', `This edge is online, through ${status.uplink}.`];
  const edges = membersOf(status).filter(isEdge);
  const offline = edges.filter(edge => !contact(edge, links).online).map(edge => edge.name);
  const note = offline.length > 0 && `Of the edges, ${subject(offline)} offline.`;
  if (links.hubs.length < 2) return ['good', edges.length ? 'This hub serves.' : 'This node serves. It has no other members.', note];
  const all = edges.length ? 'hubs' : 'members';
  const lagging = [...new Set(links.statuses.filter(each => each.node_role !== 'edge').flatMap(membersOf)
    .filter(member => member.lags && !isEdge(member)).map(member => member.name))];
  const connected = links.ofHubs.every(link => link.up) ? `All ${all} are connected` : `This node is connected to all ${all}`;
  if (lagging.length) return ['good', `${connected}. ${subject(lagging, 'lags', 'lag')} behind.`, note];
  return ['good', links.hubs.every(hub => links.statusOf(hub)) ? `${connected} and up to date.` : `${connected}, and none lags behind this node.`, note];
}

const line = (kind, what, todo) => h('div', { class: `is-${kind}` },
  h('span', { class: `dot ${kind}` }), h('p', {}, what), todo && h('p', {}, todo));

function* troubles(status, links) {
  if (!status.serving) {
    yield ['bad', `This node does not serve yet: ${status.progress}`, 'Clients get LOADING until it has everything.'];
  }
  if (status.not_ready && status.not_ready_reasons?.join() !== 'loading') {
    yield ['bad', 'This node is not ready', `Load balancers and Sentinel clients avoid it: ${status.not_ready}`];
  }
  yield* uplinkTroubles(status);
  if (status.copies?.shortage) {
    yield ['bad', `Writes are refused: ${status.copies.shortage}`, 'Start the other nodes, or check their disks and the network.'];
  }
  const absent = unheard(status, links).filter(name => !isCutOnPurpose(short(status.replica), name, links));
  if (absent.length) {
    yield ['warn', `The near group may have split: ${listed(absent)} not heard`,
      'Each side may have a primary of its own, and give out the same lock, id or job. Their writes merge later.'];
  }
  if (status.near?.warning) {
    yield ['warn', `${status.near.warning[0].toUpperCase()}${status.near.warning.slice(1)}`, 'Raise peer.near, or correct node.site.'];
  }
  if (status.redis_writes_refused) {
    yield ['warn', 'This node refuses writes', 'Redis clients get READONLY, as after minidote export --switch. MINIDOTE.WRITES ON ends that.'];
  }
  if (status.move_state) {
    yield {
      held: ['bad', 'A switch to another database holds all writes', 'If it was interrupted, repeat minidote import --switch, or end it with minidote import --abandon.'],
      filling: ['warn', 'A database is moving here', 'Clients get LOADING until minidote import --switch.'],
      moved: ['warn', `Clients are redirected: ${status.move}`, 'Stop this node when no client has its address any more.'],
    }[status.move_state];
  }
  if (status.comparison?.differing_keys) {
    const { differences, contradicted } = status.comparison;
    const keys = differences.slice(0, 5).map(each => `${each.bucket}/${each.key}`).join(', ');
    yield ['bad', `The data of the members differs at ${keys}${differences.length > 5 ? ' and more keys' : ''}`,
      contradicted.length ? `The majority contradicts ${contradicted.map(short).join(', ')}. Run minidote rebuild there.`
        : 'Read these keys at each member. Write them again, or run minidote rebuild at the wrong member.'];
  }
  const troubled = (status.shards ?? []).filter(shard => shard.trouble);
  if (troubled.length > 0) {
    yield ['bad', `Of the other shards, ${subject(troubled.map(shard => shard.name))} not available`, troubled.map(shard => shard.trouble).join('; ')];
  }
  if (status.log.disk_full) {
    yield ['bad', 'The disk is full: updates are refused', 'Remove data, which still works, or give the disk more room.'];
  }
  if (status.strong?.quorum === false) {
    yield ['bad', `Strong writes are refused: no quorum, ${status.strong.reachable_voters} of ${status.strong.pending_voters?.length || status.strong.voters.length} voters reachable`,
      `Other keys work as before. ${status.strong.advice ? `Cause: ${status.strong.advice}`
        : 'Start the voters, or check the network. If they never return: minidote strong restart'}`];
  }
  for (const warning of status.strong?.warnings ?? []) {
    yield ['warn', warning, 'Only members that the setting names can vote. Correct it at all nodes, or start the named node.'];
  }
  if (status.strong?.site_warning) {
    yield ['warn', 'Strong writes depend on one site', status.strong.site_warning];
  }
  for (const key of status.strong?.keys.filter(each => !each.in_force) ?? []) {
    yield ['warn', `${key.pattern} is not strong yet`,
      `It ${key.state ?? 'waits for the members'}. Writes of its keys are refused until then.`];
  }
  const share = status.memory.used / status.memory.max;
  if (status.memory.holds_back_peers) {
    yield ['bad', 'There is no memory for the updates of peers',
      status.states.fetching_from ? 'The node fetches the state of a peer instead.' : 'Remove data here, raise memory.max, or set maxmemory-policy.'];
  } else if (share > 0.75 && (status.memory.policy ?? 'noeviction') === 'noeviction') {
    yield [share > 0.95 ? 'bad' : 'warn', `The data takes ${Math.round(100 * share)} % of the memory that it may`,
      `Beyond ${bytes(status.memory.max)} updates are refused. Remove data, or raise memory.max.`];
  }
  for (const { kind, replica, text } of status.faults.findings) {
    const title = { held: 'has an update that cannot be applied', fork: 'has two histories', dispute: 'is contradicted by other members' }[kind];
    yield [kind === 'dispute' ? 'warn' : 'bad', `${short(replica)} ${title}`, text];
  }
  for (const { warning, expired } of status.certificates?.filter(each => each.warning) ?? []) {
    yield [expired ? 'bad' : 'warn', warning,
      'New connections fail with an expired certificate. Run minidote-certificates --renew, and replace the files.'];
  }
  if (status.faults.unnamed_certificates.length) {
    yield ['warn', `The certificates of ${status.faults.unnamed_certificates.join(', ')} name no node`,
      'An expelled node can return under another name. minidote-certificates --nodes makes one for each node.'];
  }
  if (status.clock_trouble) {
    yield ['warn', `The clocks differ: ${status.clock_trouble}`, 'Set the clocks of the machines, best by NTP. Until then, later writes may lose.'];
  }
  if (status.node_role !== 'edge') yield* linkTroubles(status, links);
  if (status.log.held_back_by) {
    yield ['warn', `${short(status.log.held_back_by)} keeps ${bytes(status.log.held_back_bytes)} of the log from being pruned`,
      'It has not confirmed those updates. Beyond log.retention.* it will get the whole state instead.'];
  }
  for (const port of status.unprotected) {
    yield ['warn', port, ''];
  }
  for (const { at, why } of status.refusals) {
    yield ['warn', `${at} refuses this node: ${why}`, ''];
  }
  for (const { running, why } of status.unreachable ?? []) {
    if (running) yield ['warn', why, ''];
  }
  if (status.upgrade.held) {
    yield ['warn', `The format level is held at ${status.upgrade.level}`,
      'New features wait until you run: minidote admin release-level'];
  }
  if (!status.upgrade.complete && status.upgrade.earlier_release.length) {
    yield ['warn', `Not upgraded yet: ${status.upgrade.earlier_release.map(short).join(', ')}`,
      'New features wait until all members run this release.'];
  }
}

// The members of the near group that may have a primary of their own. A member that names the same
// primary reaches it through another one.
export const unheard = ({ near }, links) => near?.absent
  .filter(name => (links.statusOf(name) ? links.statusOf(name).near?.primary !== near.primary : !near.via)) ?? [];

const isCutOnPurpose = (self, name, links) => links.between(self, name).isCut && links.joins(self, name) === false;

// The links of edges come and go, so only those of hubs are judged.
function* linkTroubles(status, links) {
  const self = short(status.replica);
  const others = membersOf(status).filter(member => !member.self && !isEdge(member));
  const names = members => members.map(member => member.name);
  const apart = others.filter(({ name }) => !links.joins(self, name));
  const cut = apart.filter(({ name }) => isCutOnPurpose(self, name, links));
  const unseen = apart.filter(member => !cut.includes(member) && links.between(self, member.name).isCut);
  const down = apart.filter(({ name }) => !links.between(self, name).isCut);
  if (cut.length) {
    const writers = status.copies?.nodes > 1 || status.copies?.sites > 1 ? 'Sides with enough nodes' : 'Both sides';
    yield ['warn', `${subject(cut.length > 1 && links.isCutOff(self) ? [self] : names(cut))} cut off on purpose`,
      `${writers} accept writes, and merge them when the links are healed. Until then, each may give out the same lock, id or job.`];
  }
  if (unseen.length) {
    yield ['warn', `The link to ${listed(names(unseen))} is cut on purpose`,
      'Other hubs relay the updates if they reach both ends. Their links are seen only if they are in http.consoles and answer.'];
  }
  if (down.length) {
    yield ['warn', `${subject(names(down))} not reachable from this node`,
      `Start the node, or check the network. It catches up when it returns. If it never does: minidote forget ${down[0].name}`];
  }
  for (const isCut of [true, false]) {
    const relayed = links.ofHubs.filter(link => link.isCut === isCut && links.relayOf(link));
    if (relayed.length === 0) continue;
    yield ['warn', `The ${relayed.length > 1 ? 'links' : 'link'} ${subject(relayed.map(({ a, b }) => `${a}–${b}`))} ${isCut ? 'cut on purpose' : 'down'}`,
      `Updates are relayed through ${relayed.length > 1 ? 'other hubs' : links.relayOf(relayed[0])}, so writes still reach both ends. `
      + (isCut ? 'To see two sides differ, cut a node off.' : 'Check the network between them.')];
  }
  const reached = others.filter(member => !apart.includes(member));
  for (const state of ['joining', 'leaving']) {
    const changing = reached.filter(member => member.state === state);
    if (changing.length) yield ['warn', `${subject(names(changing))} ${state}`, ''];
  }
  const slow = reached.filter(member => member.catch_up_seconds > BEHIND);
  if (slow.length) {
    yield ['warn', `The link to ${listed(names(slow))} needs ${duration(Math.max(...slow.map(member => member.catch_up_seconds)))} to catch up`,
      'If this time grows, clients write more than the link carries. Write less, raise the bandwidth, or check peer.max-rate.'];
  }
  const behind = reached.filter(member => member.lag_seconds > BEHIND);
  if (behind.length) {
    yield ['warn', `${subject(names(behind))} behind by ${behind.length > 1 ? 'up to ' : ''}${duration(Math.max(...behind.map(member => member.lag_seconds)))}`,
      'It catches up by itself. If it stays behind, its disk or its network is too slow.'];
  }
}
