// Builds elements, and updates the page with as few changes as possible. So focus, unfinished input
// and scroll positions are kept, and focus never returns to the top of the page.
//
// Texts become text nodes and never markup, so data from the database cannot run as a script.

const SVG = new Set(['svg', 'line', 'path', 'circle', 'title']);

export function h(tag, props, ...children) {
  const element = SVG.has(tag)
    ? document.createElementNS('http://www.w3.org/2000/svg', tag)
    : document.createElement(tag);
  element.on = {};
  for (const [name, value] of Object.entries(props ?? {})) {
    if (value === undefined || value === null || value === false) continue;
    if (name === 'on') element.on = value;
    else if (name === 'style') Object.assign(element.style, value);
    else element.setAttribute(name, value === true ? '' : value);
  }
  for (const child of children.flat(Infinity)) {
    if (child === undefined || child === null || child === false || child === '') continue;
    element.append(child instanceof Node ? child : String(child));
  }
  listen(element);
  return element;
}

// Looks up the handler at each event, because a later version of the element has new handlers.
function listen(element) {
  for (const type of ['click', 'submit', 'input', 'change', 'keydown']) {
    if (element.on[type]) element.addEventListener(type, event => element.on[type]?.(event));
  }
}

export function show(parent, ...children) {
  const now = children.flat(Infinity).filter(child => child instanceof Node);
  const focused = document.activeElement;
  const around = parent.contains(focused) ? surroundings(focused, parent) : [];
  patchChildren(parent, now);
  if (around.length && (document.activeElement !== focused || !focused.checkVisibility())) {
    if (focused.isConnected && focused.checkVisibility()) focused.focus();
    else focusNear(around);
  }
}

const FIELDS = 'a[href], button, input, select, textarea, summary';

// The elements around the focused one, from the inside out, each with the index of the focused one
// among its fields and buttons.
function surroundings(focused, end) {
  const around = [];
  for (let each = focused.parentElement; each && each !== end.parentElement; each = each.parentElement) {
    around.push([each, [...each.querySelectorAll(FIELDS)].indexOf(focused)]);
  }
  return around;
}

// Moves the focus to a neighbour if the focused element no longer exists, such as a button that has
// removed its own line.
function focusNear(around) {
  for (const [element, place] of around) {
    const fields = element.isConnected ? [...element.querySelectorAll(FIELDS)].filter(each => each.checkVisibility()) : [];
    if (fields.length) return fields[Math.max(0, Math.min(place, fields.length - 1))].focus();
  }
  return undefined;
}

// An option is known by its value, so a choice stays when others are added before it.
const keyOf = node => (node?.nodeName === 'OPTION' ? `option ${node.value}` : node?.dataset?.key ?? (node?.id || undefined));

// Elements with a `data-key` or an id are matched by it, wherever they are; all others by their position.
function patchChildren(parent, now) {
  const keyed = new Map([...parent.childNodes].filter(keyOf).map(node => [keyOf(node), node]));
  const kept = new Set(now.map(keyOf));
  let place = parent.firstChild;
  const drop = () => {
    const gone = place;
    place = place.nextSibling;
    gone.remove();
  };
  for (const child of now) {
    const key = keyOf(child);
    const known = keyed.get(key);
    keyed.delete(key);
    while (place && place !== known && (keyOf(place) ? !kept.has(keyOf(place)) : known)) drop();
    const old = key ? known : keyOf(place) ? undefined : place;
    if (!old) {
      parent.insertBefore(child, place);
    } else {
      if (old === place) place = place.nextSibling;
      else parent.insertBefore(old, place);
      patch(old, child);
    }
  }
  while (place) drop();
}

function patch(old, now) {
  const isSame = old.nodeType === now.nodeType && old.nodeName === now.nodeName
    && old.dataset?.key === now.dataset?.key
    && Object.keys(old.on ?? {}).join() === Object.keys(now.on ?? {}).join();
  if (!isSame) {
    old.replaceWith(now);
  } else if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== now.data) old.data = now.data;
  } else if (old.adopt) {
    old.adopt(now); // an element with a state of its own updates itself
  } else {
    patchElement(old, now);
  }
}

function patchElement(old, now) {
  old.on = now.on;
  for (const { name } of [...old.attributes]) {
    if (name !== 'style' && name !== 'open' && !now.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of [...now.attributes]) {
    if (name === 'style' || old.getAttribute(name) === value) continue;
    old.setAttribute(name, value);
    if (name === 'value' && document.activeElement !== old) old.value = value;
  }
  if (old.style && old.style.cssText !== now.style.cssText) old.style.cssText = now.style.cssText;
  const choice = old.nodeName === 'SELECT' ? now.querySelector('[selected]')?.value ?? old.value : '';
  patchChildren(old, [...now.childNodes]);
  if (choice && old.value !== choice) old.value = choice;
}

let hiding;

export function toast(text, isBad = false) {
  const place = document.getElementById('toast');
  place.replaceChildren(h('p', { class: isBad ? 'bad' : '' }, text));
  clearTimeout(hiding);
  hiding = setTimeout(() => place.replaceChildren(), isBad ? 7000 : 3000);
}
