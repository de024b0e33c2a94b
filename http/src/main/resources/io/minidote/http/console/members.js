// The names, kinds and order of the members in a status.

// The name of a replica's node.
export const short = replica => replica.split('#')[0];

export const isEdge = member => member.role === 'edge';

// An edge that has only a part of the data. The status of an edge gives other edges the scope `nothing`.
export const isScoped = member => member.scope !== undefined && member.scope !== 'all';

export const isPresent = member => !['retired', 'left', 'forgotten', 'expelled'].includes(member.state);

// Whether an edge is online, according to a hub's status; undefined in that of an edge. A hub
// counts an edge as online for some seconds after their link has ended.
export const isOnline = (edge, status) => edge.online && !(edge.uplink === short(status.replica) && edge.connected === false);

// Numeric order: n2 precedes n10.
export const byName = new Intl.Collator('en', { numeric: true }).compare;

// Seconds. With a smaller lag, an update is only on its way, and the member is not behind.
const ON_THE_WAY = 1;

// The same for a member at another site, which may report only once a second.
const ON_THE_WAY_IF_DISTANT = 3;

// The present members by site and name. Each `lags` if it is behind the node of this status.
export function membersOf(status) {
  const here = status.members.find(member => member.self)?.site;
  return status.members.filter(isPresent)
    .map(member => ({ ...member, lags: member.lag_seconds > (member.site === here ? ON_THE_WAY : ON_THE_WAY_IF_DISTANT) }))
    .sort((a, b) => byName(a.site ?? '', b.site ?? '') || byName(a.name, b.name));
}

// Maximum number of names in a sentence.
const NAMED = 5;

export const listed = names => names.slice(0, NAMED).join(', ') + (names.length > NAMED ? ` and ${names.length - NAMED} more` : '');

// The subject of a sentence with its verb, such as "n2, n3 are".
export const subject = (names, one = 'is', several = 'are') => `${listed(names)} ${names.length > 1 ? several : one}`;
