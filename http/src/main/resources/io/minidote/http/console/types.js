// The names under which data types are shown.

const IN_REDIS = new Map([['map_rr', 'hash'], ['sequence', 'list'], ['set_aw', 'set'], ['sorted_set', 'zset']]);

// Redis's name of a type, as TYPE answers it, or else Minidote's.
export const typeName = type => IN_REDIS.get(type) ?? type;

// Both names, if they differ.
export const bothNames = type => (IN_REDIS.has(type) ? `${typeName(type)} (${type})` : type);
