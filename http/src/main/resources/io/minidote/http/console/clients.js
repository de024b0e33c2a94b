// The views of this node's Redis port: its clients, and its slow commands.

import { h, toast } from './dom.js';
import { ask, path, Reading } from './api.js';
import { inQuotes, text } from './bytes.js';
import { button, confirmed, progress, table } from './controls.js';
import { primaryNote } from './nodes.js';
import { count, duration, moment } from './numbers.js';
import { PAGE, Paging } from './paging.js';

const REFRESH = 1500;

// Maximum number of slow commands that are read.
const SLOW = 10_000;

let clients;
let slow;
const clientPaging = new Paging('clients');
const slowPaging = new Paging('commands');

async function readClients() {
  const { offset, filter } = clientPaging;
  const page = await ask(path('/v1/clients', { contains: filter, offset, count: PAGE }));
  return filter === clientPaging.filter && clientPaging.fit(page.matches) ? readClients() : { ...page, offset };
}

export function clientsView({ nodes, render, may }) {
  clients ??= new Reading(readClients, render);
  clients.refresh(REFRESH);
  const { connected, matches, offset, clients: shown } = clients.value ?? {};
  return [h('section', { class: 'card', 'data-key': 'clients' },
    h('div', { class: 'head' }, h('h2', {}, 'Clients'), h('span', { class: 'quiet small' }, shown && `${count(connected)} at this node`)),
    primaryNote(nodes, 'Their present names, users, databases and commands are listed there.'),
    progress(clients),
    shown && clientPaging.controls({ size: connected, total: matches, offset }, clients.read),
    connected === 0 && h('p', {}, 'No client is connected.'),
    shown?.length > 0 && table(['Id', 'Address', 'Name', 'User', 'Library', 'Database', 'Age', 'Idle', 'Last command', ''],
      shown.map(client => clientLine(client, may('client|kill')))))];
}

const seconds = number => (number < 10 ? `${number}\u202fs` : duration(number));

const BADGES = { blocked: 'blocked', subscribed: 'subscribed', in_transaction: 'in transaction', relayed: 'relayed', hosted: 'at a follower' };

// A follower does not read the commands that it relays.
const unlessRelayed = (client, value) => (client.relayed ? '–' : value);

const clientLine = (client, mayDisconnect) => h('tr', { 'data-key': client.id },
  h('td', { class: 'quiet' }, client.id), h('td', { class: 'mono' }, client.address),
  [client.name, client.user, client.library, unlessRelayed(client, client.database), seconds(client.age_seconds), seconds(client.idle_seconds)].map(each => h('td', {}, each)),
  h('td', {}, h('span', { class: 'mono' }, unlessRelayed(client, client.command)),
    Object.entries(BADGES).map(([state, said]) => client[state] && [' ', h('span', { class: 'badge' }, said)])),
  h('td', { class: 'num' }, mayDisconnect && button('Disconnect', () => disconnect(client), { class: 'plain', 'aria-label': `Disconnect ${client.name || client.address}` })));

async function disconnect({ id, name, address }) {
  if (!await confirmed(`Disconnect ${name || address}?`, 'Its unanswered requests fail. Most clients connect again.', 'Disconnect')) return;
  await ask(`/v1/clients/${id}`, { method: 'DELETE' });
  toast(`Disconnected ${name || address}.`);
  await clients.read();
}

const micros = number => (number < 1000 ? `${number}\u202fµs` : duration(number / 1e6));

export function slowView({ nodes, render, may }) {
  slow ??= new Reading(() => ask(path('/v1/slow-commands', { count: SLOW })), render);
  slow.refresh(REFRESH);
  const { slower_than_microseconds: least, commands } = slow.value ?? {};
  const { shown, controls } = slowPaging.of(commands ?? [], each => [...each.words, each.name, each.address].join(' '), render);
  return [h('section', { class: 'card', 'data-key': 'slow' },
    h('div', { class: 'head' }, h('h2', {}, 'Slow commands'),
      commands && h('span', { class: 'quiet small' }, least < 0 ? 'none are recorded' : `${micros(least)} or more at this node`, ' (slowlog-log-slower-than)'),
      commands?.length === SLOW && h('span', { class: 'quiet small' }, `the newest ${count(SLOW)}`),
      commands?.length > 0 && may('slowlog|reset') && button('Clear', clear, { id: 'clear', class: 'plain right' })),
    primaryNote(nodes, 'Their slow commands are listed there.'),
    progress(slow),
    controls,
    commands?.length === 0 && h('p', {}, 'No slow command is recorded.'),
    commands?.length > 0 && table(['Time', 'Duration', 'Command', 'Client'], shown.map(each => h('tr', { 'data-key': each.id },
      h('td', {}, moment(each.at)), h('td', {}, micros(each.microseconds)),
      h('td', { class: 'mono wrap' }, each.words.map(word => (word.includes(' ') ? inQuotes(word) : text(word))).join(' ')),
      h('td', {}, each.name, ' ', h('span', { class: 'mono quiet' }, each.address))))))];
}

async function clear() {
  if (!await confirmed('Clear the slow commands?', 'SLOWLOG GET then no longer shows them either.', 'Clear')) return;
  await ask('/v1/slow-commands', { method: 'DELETE' });
  await slow.read();
}
