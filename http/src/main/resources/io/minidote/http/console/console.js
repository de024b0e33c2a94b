// Starts the console: requests the state of the nodes, and shows the view in the address.

import { h, show, toast } from './dom.js';
import { ask, changeSession, LOGGED_OUT, Reading, session, UNKNOWN_USER } from './api.js';
import { fromUrl } from './bytes.js';
import { clientsView, slowView } from './clients.js';
import { clusterView } from './cluster.js';
import { commandsView } from './commands.js';
import { dataView, leaveData } from './data.js';
import { listenToDrafts, restoreDrafts } from './drafts.js';
import { focusContent, listenToKeys } from './keyboard.js';
import { account, loginView } from './login.js';
import { lostView } from './lost.js';
import { short } from './members.js';
import { askOthers, knownShards, pills, statuses } from './nodes.js';
import { count } from './numbers.js';
import { leaveReplicas } from './replicas.js';
import { Rights } from './rights.js';
import { searchView } from './search.js';

// The login of a disabled user ends, and does not return when the user is enabled again.
const answered = () => (needsLogin() && session.name ? changeSession(LOGGED_OUT) : render());
const status = new Reading(() => ask('/v1/status'), answered);
const pulse = new Reading(() => ask('/v1/pulse'), render);
const rights = new Rights({}, answered);
const { may, mayForAllKeys } = rights;

// `leave` closes the feeds of a view. `needs` names the right that `isAllowed` checks.
const VIEWS = [
  { path: '', title: 'Cluster', view: clusterView, leave: leaveReplicas, needsStatus: true, needs: 'info', isAllowed: () => may('info') },
  { path: 'data', title: 'Data', view: dataView, leave: leaveData, needs: 'minidote.read or minidote.update', isAllowed: () => may('minidote.read') || may('minidote.update') },
  { path: 'lost', title: 'Lost writes', view: lostView, needs: 'minidote.admin, and to read all keys', isAllowed: () => mayForAllKeys('minidote.admin') },
  { path: 'clients', title: 'Clients', view: clientsView, needs: 'client|list', isAllowed: () => may('client|list') },
  { path: 'slow', title: 'Slow commands', view: slowView, needs: 'slowlog|get, and to read all keys', isAllowed: () => mayForAllKeys('slowlog|get') },
  { path: 'commands', title: 'Command line', view: commandsView, isAllowed: () => true },
  { path: 'search', title: 'Search', view: searchView, needs: 'ft.info', isAllowed: () => may('ft.info') },
];

// The data of all views. `nodes` has the status of each node that answers by its HTTP address; this
// node has the key ''. `scope` is that of this node, if it is a scoped edge.
const state = { nodes: new Map(), shards: undefined, pulse: undefined, scope: undefined, may, render, renderSoon };
let shown;
let planned;

// The address at which the user has left each view.
const visited = new Map();
const addressOf = view => visited.get(view) ?? `#/${view.path}`;

const needsLogin = () => [rights, status].some(each => each.problem?.status === UNKNOWN_USER);

function look() {
  if (document.hidden || needsLogin()) return;
  rights.look();
  if (!may('info')) return;
  status.refresh(500);
  pulse.refresh(1500);
  askOthers(pulse.value?.consoles ?? [], renderSoon);
}

const route = (hash = location.hash) => hash.replace(/^#\/?/, '').split('/').map(fromUrl);
const part = id => document.getElementById(id);

// Renders once for the replies of many nodes.
function renderSoon() {
  planned ??= setTimeout(render, 50);
}

function render() {
  clearTimeout(planned);
  planned = undefined;
  if (needsLogin()) {
    enter(undefined);
    ['nav', 'nodes'].forEach(id => show(part(id)));
    show(part('main'), loginView());
    return;
  }
  const own = may('info') ? status : rights;
  if (!own.value && !own.problem) return;
  const [name, ...rest] = route();
  const current = VIEWS.find(each => name && each.path === name) ?? VIEWS.find(each => each.isAllowed());
  const isOpen = rights.value && current.isAllowed() && !(current.needsStatus && own.problem);
  enter(isOpen ? current : undefined);
  if (name === current.path) visited.set(current, location.hash || '#/');
  state.scope = rights.value?.scope;
  if (own === status) Object.assign(state, { nodes: statuses(status), shards: knownShards(status), pulse: pulse.value });
  document.title = status.value ? `${short(status.value.replica)} · Minidote` : 'Minidote';
  show(part('nav'), rights.value && VIEWS.filter(each => each.isAllowed()).map(each => tab(each, each === current)));
  show(part('nodes'), own === status && pills(status), account());
  show(part('main'), own.problem && problem(own.problem), isOpen ? current.view(state, rest) : !current.isAllowed() && !own.problem && denied(current));
  restoreDrafts(part('main'));
}

function enter(view) {
  if (shown !== view) shown?.leave?.();
  shown = view;
}

const tab = (view, isCurrent) => h('a', { href: addressOf(view), 'aria-current': isCurrent && 'page', 'data-key': view.title }, view.title,
  view.path === 'lost' && status.value?.lost_writes > 0 && h('span', { class: 'badge' }, count(status.value.lost_writes)));

const denied = ({ title, needs }) => h('section', { class: 'card', 'data-key': 'denied' }, h('div', { class: 'head' }, h('h2', {}, title)),
  h('p', { class: 'quiet' }, `This view needs the right to ${needs}. The user ${session.name ?? 'default'} lacks it.`));

const problem = ({ message, status: isAnswer }) => h('div', { class: 'advice', 'data-key': 'problem' },
  h('div', { class: isAnswer ? 'is-warn' : 'is-bad' }, h('span', { class: `dot ${isAnswer ? 'warn' : 'bad'}` }),
    h('p', {}, isAnswer ? 'The state of this node is not shown' : 'This node does not answer'),
    h('p', {}, isAnswer ? message : `${message}. The page goes on by itself once it does.`)));

window.addEventListener('hashchange', event => {
  render();
  focusContent(route(new URL(event.oldURL).hash)[0] !== route()[0]);
});
window.addEventListener('unhandledrejection', event => toast(event.reason?.message ?? 'That failed', true));
listenToKeys(() => VIEWS.map(each => (each.isAllowed() ? addressOf(each) : undefined)));
listenToDrafts();
rights.read().then(() => may('info') && Promise.all([status.read(), pulse.read()])).then(look);
setInterval(look, 1000);
