// Notations for keys and values. As in the API, a value is a string if its bytes are UTF-8, and
// otherwise {base64}. Every notation keeps all bytes.

// The bytes of a value, as a string with one character for each byte.
export const toBinary = value => (typeof value === 'string'
  ? Array.from(new TextEncoder().encode(value), byte => String.fromCharCode(byte)).join('')
  : atob(value.base64));

function fromBinary(binary) {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(Uint8Array.from(binary, each => each.charCodeAt(0)));
  } catch {
    return { base64: btoa(binary) };
  }
}

const inHex = (binary, before) => binary.replace(/[^]/g, each => before + each.charCodeAt(0).toString(16).padStart(2, '0'));
const byteOf = digits => String.fromCharCode(parseInt(digits, 16));

export const isSame = (a, b) => a === b || (a?.base64 !== undefined && a.base64 === b?.base64);

export const inUrl = value => (typeof value === 'string' ? encodeURIComponent(value) : inHex(toBinary(value), '%'));
export const fromUrl = part => fromBinary(toBinary(part).replace(/%([0-9a-f]{2})/gi, (_, digits) => byteOf(digits)));

// The name of a field in a map. The API writes a name that is no UTF-8 as `base64:…`.
export function fieldName(name) {
  const encoded = /^base64:((?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?)$/.exec(name);
  const value = encoded && fromBinary(atob(encoded[1]));
  return value?.base64 ? value : name;
}

const ESCAPES = { '\n': '\\n', '\r': '\\r', '\t': '\\t', '\\': '\\\\' };
const ESCAPED = { n: '\n', r: '\r', t: '\t', '\\': '\\', '"': '"' };

const escaped = value => (typeof value === 'string'
  ? value.replace(/[\p{Cc}\ufeff\\]/gu, each => ESCAPES[each] ?? inHex(toBinary(each), '\\x'))
  : toBinary(value).replace(/[^ -~]|\\/g, each => ESCAPES[each] ?? inHex(each, '\\x')));

const unescaped = written => fromBinary(toBinary(written).replace(/\\(?:x([0-9a-fA-F]{2})|([^]?))/g, (_, digits, letter) => {
  if (!digits && !ESCAPED[letter]) throw new Error(`\\${letter} is no escape. There are \\n, \\r, \\t, \\\\, \\" and \\x00 to \\xff.`);
  return digits ? byteOf(digits) : ESCAPED[letter];
}));

function fromHex(written) {
  if (written.split(/\s+/).some(digits => digits.length % 2 || /[^0-9a-f]/i.test(digits))) {
    throw new Error('Each byte needs two hexadecimal digits, such as 80 04 9f.');
  }
  return fromBinary(written.replace(/\s+/g, '').replace(/../g, byteOf));
}

const isTextWithout = pattern => value => typeof value === 'string' && !pattern.test(value);

// The notations for editing. A text area turns every line end into \n, so it cannot hold a \r.
export const NOTATIONS = {
  text: { title: 'Text', fits: isTextWithout(/[^\P{Cc}\n\t]/u), print: value => value, parse: written => written },
  crlf: {
    title: 'Text, CRLF',
    fits: isTextWithout(/[^\P{Cc}\r\n\t]|\r(?!\n)|(?<!\r)\n/u),
    print: value => value.replaceAll('\r\n', '\n'),
    parse: written => written.replaceAll('\n', '\r\n'),
  },
  escapes: { title: 'Escapes', fits: () => true, print: escaped, parse: unescaped },
  hex: { title: 'Hex', fits: () => true, print: value => inHex(toBinary(value), ' ').trim(), parse: fromHex },
};

export const notationFor = value => (typeof value === 'string' ? Object.keys(NOTATIONS).find(name => NOTATIONS[name].fits(value)) : 'hex');

export const inQuotes = value => `"${escaped(value).replaceAll('"', '\\"')}"`;

// A value for reading. It is quoted and escaped if it could be mistaken for another one.
export function text(value) {
  if (value === null) return '';
  if (typeof value !== 'string' && typeof value.base64 !== 'string') return JSON.stringify(value);
  return typeof value === 'string' && !/^$|^["\s]|\s$|[\p{Cc}\ufeff]/u.test(value) ? value : inQuotes(value);
}

// Splits a line at spaces. Quotes keep a word together, and may contain escapes.
export const words = line => [...line.matchAll(/"((?:[^"\\]|\\.)*)"(?!\S)|\S+/g)].map(([whole, quoted]) => {
  if (quoted !== undefined) return unescaped(quoted);
  if (whole.startsWith('"')) throw new Error(`The quote of ${whole} must close at the end of a word.`);
  return whole;
});
