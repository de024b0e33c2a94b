// Starts the console: requests the state of the nodes, and shows the view in the address.

import { h, show, toast } from './dom.js';
import { ask, changeSession, DENIED, LOGGED_OUT, Reading, session, UNKNOWN_USER } from './api.js';
import { fromUrl } from './bytes.js';
import { clientsView, slowView } from './clients.js';
import { clusterView } from './cluster.js';
import { commandsView } from './commands.js';
import { dataView, leaveData } from './data.js';
import { focusContent, listenToKeys } from './keyboard.js';
import { account, loginView } from './login.js';
import { lostView } from './lost.js';
import { askOthers, knownShards, pills, statuses } from './nodes.js';
import { count } from './numbers.js';
import { leaveReplicas } from './replicas.js';
import { searchView } from './search.js';

// `leave` closes the feeds of a view.
const VIEWS = [
  { path: '', title: 'Cluster', view: clusterView, leave: leaveReplicas, needsStatus: true },
  { path: 'data', title: 'Data', view: dataView, leave: leaveData },
  { path: 'lost', title: 'Lost writes', view: lostView },
  { path: 'clients', title: 'Clients', view: clientsView },
  { path: 'slow', title: 'Slow commands', view: slowView },
  { path: 'commands', title: 'Command line', view: commandsView },
  { path: 'search', title: 'Search', view: searchView },
];

// The login of a disabled user ends, and does not return when the user is enabled again.
const status = new Reading(() => ask('/v1/status'), () => (needsLogin() && session.name ? changeSession(LOGGED_OUT) : render()));
const pulse = new Reading(() => ask('/v1/pulse'), render);

// The data of all views. `nodes` has the status of each node by its HTTP address; this node has the
// key ''.
const state = { nodes: new Map(), shards: undefined, pulse: undefined, render, renderSoon };
let shown;
let planned;

const needsLogin = () => status.problem?.status === UNKNOWN_USER;

function look() {
  if (document.hidden || needsLogin()) return;
  status.refresh(500);
  if (status.problem?.status !== DENIED) pulse.refresh(1500);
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
  const [name, ...rest] = route();
  const current = needsLogin() ? undefined : VIEWS.find(each => each.path === name) ?? VIEWS[0];
  if (shown !== current) shown?.leave?.();
  shown = current;
  Object.assign(state, { nodes: statuses(status), shards: knownShards(status), pulse: pulse.value });
  document.title = status.value ? `${status.value.replica.split('#')[0]} · Minidote` : 'Minidote';
  show(part('nav'), current && VIEWS.map(({ path, title }) => h('a', { href: `#/${path}`, 'aria-current': path === current.path && 'page' }, title,
    path === 'lost' && status.value?.lost_writes > 0 && h('span', { class: 'badge' }, count(status.value.lost_writes)))));
  show(part('nodes'), current && [pills(status), account()]);
  if (!current) {
    show(part('main'), loginView());
  } else if (status.value || status.problem) {
    show(part('main'), status.problem && problem(status.problem), (status.value || !current.needsStatus) && current.view(state, rest));
  }
}

const problem = ({ message, status: isAnswer }) => h('div', { class: 'advice', 'data-key': 'problem' },
  h('div', { class: isAnswer ? 'is-warn' : 'is-bad' }, h('span', { class: `dot ${isAnswer ? 'warn' : 'bad'}` }),
    h('p', {}, isAnswer ? 'The state of this node is not shown' : 'This node does not answer'),
    h('p', {}, isAnswer ? message : `${message}. The page goes on by itself once it does.`)));

window.addEventListener('hashchange', event => {
  render();
  focusContent(route(new URL(event.oldURL).hash)[0] !== route()[0]);
});
window.addEventListener('unhandledrejection', event => toast(event.reason?.message ?? 'That failed', true));
listenToKeys(VIEWS.map(each => each.path));
Promise.all([status.read(), pulse.read()]).then(look);
setInterval(look, 1000);
