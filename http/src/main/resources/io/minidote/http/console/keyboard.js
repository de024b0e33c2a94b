// Keyboard control: 1 to 7 select a view, / searches keys, the arrow keys move in the list,
// Enter opens a key, and Escape goes back step by step.

// `addresses` returns the address of each view, or undefined for one that the user may not open.
export function listenToKeys(addresses) {
  // The address names the view, so the link must not change it.
  document.querySelector('.skip').addEventListener('click', event => {
    event.preventDefault();
    document.getElementById('main').focus();
  });
  document.addEventListener('keydown', event => {
    // A held Enter would press each button that gets the focus.
    if (event.key === 'Enter' && event.repeat && !event.target.matches('textarea')) event.preventDefault();
    if (event.ctrlKey || event.metaKey || event.altKey || event.target.closest('dialog')) return;
    if (event.key === 'Escape') goBack(event);
    else if (event.key === 'Enter' && event.target.matches('[data-key=adding] textarea, #command')) submit(event);
    else if (event.key === 'ArrowDown' || event.key === 'ArrowUp') goThroughList(event);
    else if (!event.target.matches('input, textarea, select')) choose(event, addresses());
  });
}

// Enter adds an element or runs a command, and Shift with Enter begins a new line.
function submit(event) {
  if (event.shiftKey || event.isComposing) return;
  event.preventDefault();
  if (!event.repeat) event.target.form.requestSubmit();
}

function choose(event, addresses) {
  const address = addresses[event.key - 1];
  if (address) {
    event.preventDefault(); // the digit must not reach a field of the new view
    location.hash = address;
  }
  if (event.key === '/') {
    event.preventDefault();
    if (!location.hash.startsWith('#/data')) location.hash = addresses.find(each => each?.startsWith('#/data'))?.split('/', 3).join('/') ?? location.hash;
    setTimeout(() => document.getElementById('search')?.focus(), 50);
  }
}

const lines = () => [...document.querySelectorAll('.keys li a')];

function goThroughList(event) {
  const all = lines();
  const at = all.indexOf(event.target);
  if (at < 0 && event.target.id !== 'search') return;
  event.preventDefault();
  const next = at + (event.key === 'ArrowDown' ? 1 : -1);
  (all[next] ?? (next < 0 ? document.getElementById('search') : all[at]))?.focus();
}

// Leaves a field, then closes an open section, then the open key.
function goBack(event) {
  const { target } = event;
  const part = target.closest('details[open]');
  const close = document.getElementById('close');
  if (target.type === 'search' && target.value) return;
  if (target.id === 'command') {
    document.getElementById('main').focus();
  } else if (part) {
    part.open = false;
    part.querySelector('summary').focus();
  } else if (close && target.matches('input, textarea, select') && !target.closest('.keys')) {
    document.getElementById('opened').focus();
  } else if (close) {
    const address = location.hash;
    close.click();
    closed = address;
  }
}

// The address of the key that was closed by Escape.
let closed;

// Sets the focus after a change of the address: to the opened key or the command line, or to the
// line of the closed key. In another view, the Tab key then continues at its first element.
export function focusContent(isOtherView) {
  const line = closed && lines().find(each => each.getAttribute('href') === closed);
  closed = undefined;
  const main = document.getElementById('main');
  const start = isOtherView && main.contains(document.activeElement) ? main : undefined;
  (document.querySelector('#opened, #command') ?? line ?? start)?.focus();
}
