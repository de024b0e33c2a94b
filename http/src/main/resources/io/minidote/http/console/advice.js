// Problems that need the operator's attention, and their remedies.

import { h } from './dom.js';
import { isEdge, uplinkTroubles } from './edges.js';
import { bytes, duration } from './numbers.js';

const short = replica => replica.split('#')[0];

export const isPresent = member => !['retired', 'left', 'forgotten', 'expelled'].includes(member.state);

export function advice(status) {
  const found = [...troubles(status)];
  if (found.length === 0) {
    if (status.node_role === 'edge') return [line('good', `This edge is online, through ${status.uplink}.`, '')];
    if (status.members.some(isEdge)) return [line('good', 'All hubs are connected and up to date.', '')];
    const others = status.members.filter(member => !member.self && member.state === 'member').length;
    return [line('good', others ? 'All members are connected and up to date.' : 'This node serves. It has no other members.', '')];
  }
  return found.map(([kind, what, todo]) => line(kind, what, todo));
}

const line = (kind, what, todo) => h('div', { class: `is-${kind}`, 'data-key': what.replace(/[0-9].*/, '') },
  h('span', { class: `dot ${kind}` }), h('p', {}, what), todo && h('p', {}, todo));

// The subject of a sentence with its verb, such as "n2, n3 are".
function names(members) {
  const shown = members.slice(0, 5).map(member => member.name).join(', ');
  const more = members.length > 5 ? ` and ${members.length - 5} more` : '';
  return `${shown}${more} ${members.length > 1 ? 'are' : 'is'}`;
}

function* troubles(status) {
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
  if (status.near?.absent.length && !status.near.via) {
    yield ['warn', `The near group may have split: ${status.near.absent.join(', ')} not heard`,
      'Each side has a primary of its own, and may give out the same lock, id or job. Their writes merge later.'];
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
    yield ['bad', `Of the other shards, ${names(troubled)} not available`, troubled.map(shard => shard.trouble).join('; ')];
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
  // The links of edges come and go.
  const others = status.members.filter(member => !member.self && isPresent(member) && !isEdge(member) && status.node_role !== 'edge');
  const cut = others.filter(member => member.cut_off);
  const down = others.filter(member => !member.cut_off && member.connected === false);
  const behind = others.filter(member => !member.cut_off && member.connected && member.lag_seconds > 10);
  const needsCopies = status.copies?.nodes > 1 || status.copies?.sites > 1;
  const writers = needsCopies ? 'Sides with enough nodes' : 'Both sides';
  if (cut.length) {
    yield ['warn', `${names(cut)} cut off on purpose`, `${writers} accept writes, and merge them when the link is healed.`];
  }
  if (down.length) {
    const heard = down.length === 1 && down[0].heard_seconds_ago;
    yield ['warn', `${names(down)} not reachable${heard ? `; last heard ${duration(heard)} ago` : ''}`,
      `${writers} accept writes. Start the node, or check the network. If it never returns: minidote forget ${down[0].name}`];
  }
  const slow = others.filter(member => !member.cut_off && member.catch_up_seconds > 10);
  if (slow.length) {
    const most = Math.max(...slow.map(member => member.catch_up_seconds));
    yield ['warn', `The link to ${slow.map(member => member.name).join(', ')} needs ${duration(most)} to catch up`,
      'If this time grows, clients write more than the link carries. Write less, raise the bandwidth, or check peer.max-rate.'];
  }
  if (behind.length) {
    const most = Math.max(...behind.map(member => member.lag_seconds));
    yield ['warn', `${names(behind)} behind by ${behind.length > 1 ? 'up to ' : ''}${duration(most)}`,
      'It catches up by itself. If it stays behind, its disk or its network is too slow.'];
  }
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
