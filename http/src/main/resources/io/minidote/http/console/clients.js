// The views of this node's Redis port: its clients, and its slow commands.

import { h, toast } from './dom.js';
import { ask, path, Reading } from './api.js';
import { inQuotes, text } from './bytes.js';
import { button, confirmed, progress, table } from './controls.js';
import { count, duration } from './numbers.js';

const REFRESH = 1500;

let clients;
let search = '';
let slow;

export function clientsView({ render }) {
  clients ??= new Reading(() => ask(path('/v1/clients', { contains: search })), render);
  clients.refresh(REFRESH);
  const input = event => {
    search = event.target.value;
    clients.read();
  };
  const { connected, clients: shown } = clients.value ?? {};
  return [h('section', { class: 'card', 'data-key': 'clients' },
    h('div', { class: 'head' }, h('h2', {}, 'Clients'),
      h('span', { class: 'quiet small' }, shown && [shown.length < connected && `${count(shown.length)} of `, `${count(connected)} at the Redis port of this node`]),
      h('input', { class: 'right', type: 'search', value: search, placeholder: 'Address, name or user', 'aria-label': 'Search clients', on: { input } })),
    progress(clients),
    shown?.length === 0 && h('p', {}, connected ? 'No client matches.' : 'No client is connected.'),
    shown?.length > 0 && table(['Id', 'Address', 'Name', 'User', 'Library', 'Database', 'Age', 'Idle', 'Last command', ''], shown.map(clientLine)))];
}

const seconds = number => (number < 10 ? `${number}\u202fs` : duration(number));

const clientLine = client => h('tr', { 'data-key': client.id },
  h('td', { class: 'quiet' }, client.id), h('td', { class: 'mono' }, client.address),
  [client.name, client.user, client.library, client.database, seconds(client.age_seconds), seconds(client.idle_seconds)].map(each => h('td', {}, each)),
  h('td', {}, h('span', { class: 'mono' }, client.command),
    ['blocked', 'subscribed', 'in_transaction', 'relayed'].map(state => client[state] && [' ', h('span', { class: 'badge' }, state.replace('_', ' '))])),
  h('td', { class: 'num' }, button('Disconnect', () => disconnect(client), { class: 'plain', 'aria-label': `Disconnect ${client.name || client.address}` })));

async function disconnect({ id, name, address }) {
  if (!await confirmed(`Disconnect ${name || address}?`, 'Its unanswered requests fail. Most clients connect again.', 'Disconnect')) return;
  await ask(`/v1/clients/${id}`, { method: 'DELETE' });
  toast(`Disconnected ${name || address}.`);
  await clients.read();
}

const micros = number => (number < 1000 ? `${number}\u202fµs` : duration(number / 1e6));

export function slowView({ render }) {
  slow ??= new Reading(() => ask('/v1/slow-commands'), render);
  slow.refresh(REFRESH);
  const { slower_than_microseconds: least, commands } = slow.value ?? {};
  return [h('section', { class: 'card', 'data-key': 'slow' },
    h('div', { class: 'head' }, h('h2', {}, 'Slow commands'),
      commands && h('span', { class: 'quiet small' }, least < 0 ? 'none are recorded' : `${micros(least)} or more at this node`, ' (slowlog-log-slower-than)'),
      commands?.length > 0 && button('Clear', clear, { id: 'clear', class: 'plain right' })),
    progress(slow),
    commands?.length === 0 && h('p', {}, 'No slow command is recorded.'),
    commands?.length > 0 && table(['Time', 'Duration', 'Command', 'Client'], commands.map(each => h('tr', { 'data-key': each.id },
      h('td', {}, new Date(each.at).toLocaleString()), h('td', {}, micros(each.microseconds)),
      h('td', { class: 'mono wrap' }, each.words.map(word => (word.includes(' ') ? inQuotes(word) : text(word))).join(' ')),
      h('td', {}, each.name, ' ', h('span', { class: 'mono quiet' }, each.address))))))];
}

async function clear() {
  if (!await confirmed('Clear the slow commands?', 'SLOWLOG GET then no longer shows them either.', 'Clear')) return;
  await ask('/v1/slow-commands', { method: 'DELETE' });
  await slow.read();
}
