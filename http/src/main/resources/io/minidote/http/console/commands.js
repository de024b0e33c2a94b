// The command line: runs Redis commands as the user that has logged in.

import { h } from './dom.js';
import { ask } from './api.js';
import { inQuotes } from './bytes.js';
import { button, confirmed } from './controls.js';
import { keepDraft } from './drafts.js';
import { primaryNote } from './nodes.js';
import { count } from './numbers.js';

// The maximum numbers of entries in the transcript, and of shown lines of one reply.
const ENTRIES = 100;
const LINES = 1000;

// The node gives up after ten seconds.
const PATIENCE = 20_000;

const DRASTIC = { FLUSHALL: 'All databases are emptied at all replicas.', FLUSHDB: 'This database is emptied at all replicas.', SHUTDOWN: 'This node stops.' };

// Commands may contain passwords, so the transcript and the history are not stored.
let entries = [];
const history = [];
let recalled = 0;
let unsent = '';
let number = 0;
let database = 0;

// The entries from MULTI on. Each request has a connection of its own, so they are sent with EXEC.
let held = [];

// Requests run one after the other, in the order in which they were typed.
let running = Promise.resolve();

const nameOf = line => line.split(/\s/, 1)[0].replace(/["']/g, '').toUpperCase();
const endsTransaction = line => /^(EXEC|DISCARD)$/.test(nameOf(line)) || /^minidote\.once\s.*\sexec$/i.test(line);
const prompt = () => `${database}${held.length ? ' (MULTI)' : ''}>`;

export function commandsView({ nodes, render }) {
  // The view may appear only after the address has changed, while the page loads.
  if (!document.getElementById('command')) queueMicrotask(() => document.getElementById('command')?.focus());
  const submit = event => {
    event.preventDefault();
    const input = event.target.elements.command;
    const lines = input.value.split(/\r?\n/).map(line => line.trim()).filter(Boolean);
    input.value = '';
    keepDraft(input);
    lines.forEach(line => history.at(-1) === line || history.push(line));
    recalled = history.length;
    running = running.then(() => enter(lines, render));
  };
  const clear = () => {
    entries = [...held];
    render();
  };
  return [h('section', { class: 'card commands', 'data-key': 'commands' },
    h('div', { class: 'head' }, h('h2', {}, 'Command line'),
      h('span', { class: 'quiet small' }, 'Redis commands, with your rights. ↑ recalls one; Shift+Enter begins another line.'),
      entries.length > 0 && button('Clear', clear, { class: 'plain right' })),
    primaryNote(nodes, 'Commands on data run there.'),
    h('div', { class: 'transcript', role: 'log', 'data-key': 'transcript' }, entries.map(entryView)),
    h('form', { 'data-key': 'command', on: { submit } },
      h('label', { class: 'mono quiet', for: 'command' }, prompt()),
      h('textarea', { id: 'command', name: 'command', class: 'wide', rows: 1, 'aria-label': 'Command', placeholder: 'HGETALL user:1',
        autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', on: { keydown: recall } }),
      h('button', { class: 'main' }, 'Run')))];
}

function recall(event) {
  const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
  if (!step || event.target.value.includes('\n') || recalled + step < 0 || recalled + step > history.length) return;
  event.preventDefault();
  if (recalled === history.length) unsent = event.target.value;
  recalled += step;
  event.target.value = history[recalled] ?? unsent;
  keepDraft(event.target);
}

// After an error, the lines that were typed with it don't run: they may depend on it.
async function enter(lines, render) {
  const show = () => {
    render();
    document.querySelector('.transcript')?.lastElementChild?.scrollIntoView({ block: 'nearest' });
  };
  let continues = true;
  for (const line of lines) {
    const name = nameOf(line);
    if (continues && DRASTIC[name]) continues = await confirmed(`Run ${name}?`, DRASTIC[name], 'Run');
    const entry = { id: ++number, prompt: prompt(), line, note: 'not run' };
    entries = [...entries.slice(1 - ENTRIES), entry];
    if (!continues) continue;
    if (name === 'MULTI' || (held.length && !endsTransaction(line))) {
      held.push(Object.assign(entry, { note: 'waits for EXEC' }));
    } else {
      const batch = [...held, entry];
      held = [];
      batch.forEach(each => { each.note = '…'; });
      show();
      continues = await send(batch);
    }
  }
  show();
}

async function send(batch) {
  try {
    const body = { database, commands: batch.map(each => each.line) };
    const { replies, database: selected } = await ask('/v1/commands', { body, signal: AbortSignal.timeout(PATIENCE) });
    database = selected;
    batch.forEach((each, i) => Object.assign(each, i < replies.length
      ? { text: print(replies[i]), isError: replies[i]?.error !== undefined } : { note: 'not run' }));
    return !batch.some(each => each.isError);
  } catch (failed) {
    batch.forEach(each => { each.note = ''; });
    Object.assign(batch.at(-1), { text: `(error) ${failed.message}`, isError: true });
    return false;
  }
}

const entryView = ({ id, prompt: before, line, text, note, isError }) => h('div', { 'data-key': id },
  h('pre', { class: 'typed' }, h('span', { class: 'quiet' }, `${before} `), line),
  h('pre', { class: `reply ${isError ? 'bad' : text === undefined ? 'quiet' : ''}` }, text ?? note));

// A text of several lines, such as that of INFO, is shown as it is. Everything else as by redis-cli.
function print(reply) {
  const isLines = typeof reply === 'string' && /\n./.test(reply) && !/[^\P{Cc}\r\n\t]/u.test(reply);
  const all = isLines ? reply.trimEnd().split(/\r?\n/) : linesOf(reply);
  return [...all.slice(0, LINES), ...all.length > LINES ? [`… and ${count(all.length - LINES)} more lines`] : []].join('\n');
}

function linesOf(reply) {
  if (reply === null) return ['(nil)'];
  if (Array.isArray(reply)) {
    const width = `${reply.length}) `.length;
    return reply.length === 0 ? ['(empty array)']
      : reply.flatMap((each, i) => linesOf(each).map((line, j) => (j ? '' : `${i + 1}) `).padStart(width) + line));
  }
  if (reply.error !== undefined) return [`(error) ${reply.error}`];
  if (reply.integer !== undefined) return [`(integer) ${reply.integer}`];
  return [reply.status ?? inQuotes(reply)];
}
