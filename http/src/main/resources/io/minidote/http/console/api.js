// Sends requests to this node and to others, as the user that has logged in.

import { inUrl } from './bytes.js';

// An error in a node's reply. Without a reply, `status` is 0.
export class Failed extends Error {
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

// JSON that a request carries as it is written, with all digits of its numbers.
export class RawJson {
  constructor(text) {
    this.text = text;
  }
}

function stringify(value) {
  if (value instanceof RawJson) return value.text;
  if (Array.isArray(value)) return `[${value.map(stringify)}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  return `{${Object.entries(value).filter(([, each]) => each !== undefined).map(([name, each]) => `${JSON.stringify(name)}:${stringify(each)}`)}}`;
}

export const UNKNOWN_USER = 401;
export const DENIED = 403;

const PATIENCE = 8000;

// Milliseconds until a refused request is repeated. The node logs each refusal.
const AFTER_REFUSAL = 60_000;

// The header without a user keeps the browser from sending a password that it remembers.
export const LOGGED_OUT = { authorization: 'Basic' };

const stored = () => JSON.parse(sessionStorage.getItem('session')) ?? {};
const store = next => sessionStorage.setItem('session', JSON.stringify(next));
const forgetLogin = () => stored().name && store(LOGGED_OUT);

// A logout at another console can't reach the storage of this one. So a login outlasts only a reload.
if (performance.getEntriesByType('navigation')[0]?.type !== 'reload') forgetLogin();
document.addEventListener('click', event => {
  const link = event.target.closest?.('a[href]');
  if (link && link.origin !== location.origin && !event.ctrlKey && !event.metaKey && !event.shiftKey) forgetLogin();
});

// The name of the user and its header Authorization. Both stay in this tab.
export const session = stored();

// The browser may keep this page in memory for its Back button.
window.addEventListener('pagehide', event => {
  if (!event.persisted || !session.name) return;
  forgetLogin();
  delete session.authorization;
  document.body.style.display = 'none';
});
window.addEventListener('pageshow', event => event.persisted && session.name && location.reload());

// Loads the page again, so that no data of the previous user remains.
export function changeSession(next) {
  store(next);
  location.reload();
}

// Other nodes that get the browser's credentials, such as a client certificate. Some nodes need
// them, and nodes of earlier releases refuse them. So a node without a reply is tried the other way.
const withCredentials = new Set();

async function send(path, { node = '', body, method = body === undefined ? 'GET' : 'POST', authorization = session.authorization, signal }) {
  const includes = !node || withCredentials.has(node);
  const response = await fetch((node || location.origin) + path, {
    method,
    credentials: includes ? 'include' : 'omit',
    headers: {
      ...includes && { 'X-Requested-With': 'Minidote-Console' },
      ...authorization && { Authorization: authorization },
      ...method !== 'GET' && { Prefer: 'return=minimal' },
      ...body !== undefined && { 'Content-Type': 'application/json' },
    },
    body: stringify(body),
    signal: signal ?? AbortSignal.timeout(PATIENCE),
  }).catch(() => {
    if (node && !signal) withCredentials[includes ? 'delete' : 'add'](node);
    throw new Failed(`no answer from ${node || location.origin}`, 0);
  });
  if (response.ok) return response;
  // The error page of a proxy is no JSON.
  const problem = await response.json().catch(() => ({}));
  throw new Failed(problem.detail ?? `${node || location.origin} answers with status ${response.status}`, response.status);
}

export async function ask(path, options = {}) {
  const body = await (await send(path, options)).text();
  return body ? (options.parse ?? JSON.parse)(body) : {};
}

export const administer = (words, node) => ask('/v1/admin', { node, body: { words } });

// Applies operations in one transaction. Each update has a bucket, a type, a key, and `do`.
export const update = (updates, node) => ask('/v1/update', { node, body: { updates } });

// Fills the variables of a route, and appends the other values as parameters. Browsers remove `.`
// and `..` from a path, so these names become parameters too.
export function path(route, values) {
  const rest = { ...values };
  const filled = route.replace(/\{(\w+)}/g, (_, name) => {
    if (values[name] === '.' || values[name] === '..') return '-';
    delete rest[name];
    return inUrl(values[name]);
  });
  const query = Object.entries(rest).filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${typeof value === 'number' ? value : inUrl(value)}`).join('&');
  return query ? `${filled}?${query}` : filled;
}

// After reading a key, a feed rests for this multiple of the time that it took. Large values take long.
const REST = 4;

const pause = millis => new Promise(done => { setTimeout(done, millis); });

// Reads now and after each change of a key, at most ten times a second. Without a feed it
// reads every second. `mayWatch` tells whether the user has the right to a feed. Returns the
// function that stops it.
//
// An EventSource cannot send a password. A hidden tab closes its feeds, because all tabs share six
// connections to a node.
export function follow({ node, bucket, key }, reading, mayWatch) {
  let feed;
  let isStopped = false;
  const hide = () => document.hidden && feed?.abort();
  const listen = async () => {
    feed = new AbortController();
    const events = (await send(path('/v1/changes/{bucket}', { bucket, key }), { node, signal: feed.signal })).body.getReader();
    while (!(await events.read()).done) {
      const began = performance.now();
      await reading.read();
      await pause(Math.max(100, Math.min(2000, REST * (performance.now() - began))));
    }
  };
  const connect = async () => {
    if (isStopped) return;
    const hasFeed = !document.hidden && mayWatch() && !reading.isRefused && await listen().then(() => true, () => false);
    if (!hasFeed && !isStopped && !document.hidden) reading.refresh(500);
    setTimeout(connect, 1000);
  };
  document.addEventListener('visibilitychange', hide);
  reading.read();
  connect();
  return () => {
    isStopped = true;
    feed?.abort();
    document.removeEventListener('visibilitychange', hide);
  };
}

// The latest reply to a request, as `value` or `problem`. After a problem, `value` is still that of
// the time `readAt`, unless the user was refused. A reply that a later one has overtaken is ignored.
export class Reading {
  #asked = 0;
  #answered = 0;
  #askedAt = -Infinity;

  constructor(request, render) {
    this.request = request;
    this.render = render;
  }

  read = async () => {
    const number = ++this.#asked;
    this.#askedAt = performance.now();
    const outcome = await this.request().then(value => ({ value, problem: undefined, readAt: Date.now() }), problem => ({ problem }));
    if (number < this.#answered) return;
    this.#answered = number;
    Object.assign(this, outcome);
    if (this.isRefused) this.value = undefined;
    this.render();
  };

  get isRefused() {
    return [UNKNOWN_USER, DENIED].includes(this.problem?.status);
  }

  // Reads again if the last request is answered and older than `millis`.
  refresh(millis) {
    if (this.#answered === this.#asked && performance.now() - this.#askedAt > (this.isRefused ? AFTER_REFUSAL : millis)) this.read();
  }
}
