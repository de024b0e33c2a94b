// Formats numbers for people.

const LARGE = [[1e9, 'G'], [1e6, 'M'], [1e4, 'k']];

export const exact = number => Math.round(number).toLocaleString('en').replaceAll(',', '\u202f');

export function count(number) {
  const found = LARGE.find(([size]) => Math.abs(number) >= size);
  if (!found) return exact(number);
  const [size, unit] = found[1] === 'k' ? [1e3, 'k'] : found;
  return (number / size).toFixed(number / size < 100 ? 1 : 0) + '\u202f' + unit;
}

export function bytes(number) {
  let unit = 0;
  for (; number >= 1024 && unit < 4; unit++) number /= 1024;
  return `${number.toFixed(unit === 0 || number >= 100 ? 0 : 1)}\u202f${['B', 'KiB', 'MiB', 'GiB', 'TiB'][unit]}`;
}

export function duration(seconds) {
  if (seconds < 1) return `${Math.round(seconds * 1000)}\u202fms`;
  if (seconds < 120) return `${seconds < 10 ? seconds.toFixed(1) : Math.round(seconds)}\u202fs`;
  if (seconds < 7200) return `${Math.round(seconds / 60)}\u202fmin`;
  return seconds < 172800 ? `${Math.round(seconds / 3600)}\u202fh` : `${Math.round(seconds / 86400)}\u202fdays`;
}

// The date and the time of day, in the browser's zone.
export const moment = instant => new Date(instant).toLocaleString();
