// Logging in and out.

import { h } from './dom.js';
import { ask, changeSession, LOGGED_OUT, session, UNKNOWN_USER } from './api.js';
import { button, form } from './controls.js';

export const loginView = () => h('section', { class: 'card login', 'data-key': 'login' },
  h('div', { class: 'head' }, h('h2', {}, 'Log in')),
  form({ class: 'stack' }, logIn,
    h('label', {}, 'User', h('input', { name: 'user', placeholder: 'default', autocomplete: 'username', autocapitalize: 'none', autofocus: true })),
    h('label', {}, 'Password', h('input', { name: 'password', type: 'password', autocomplete: 'current-password' })),
    h('button', { class: 'main' }, 'Log in')));

async function logIn({ user, password }) {
  const name = user || 'default';
  const authorization = `Basic ${btoa(String.fromCharCode(...new TextEncoder().encode(`${name}:${password}`)))}`;
  await ask('/v1/rights', { authorization }).catch(failed => {
    if (!failed.status || failed.status === UNKNOWN_USER) throw failed;
  });
  changeSession({ name, authorization });
}

export const account = () => session.name && [h('span', { class: 'quiet small' }, session.name),
  button('Log out', () => changeSession(LOGGED_OUT), { id: 'log-out', class: 'plain' })];
