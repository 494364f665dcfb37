// Builds and updates elements. Text always becomes a text node, and is never parsed as HTML.

export const byId = (id) => document.getElementById(id);

/** Creates an element. Children that are null, undefined or false are left out. */
export function el(tag, { onclick = null, ...attributes }, ...children) {
  const element = document.createElement(tag);
  element.onclick = onclick;
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  element.append(...children.flat(Infinity).filter((child) => child != null && child !== false));
  return element;
}

export const note = (...text) => el('p', { class: 'muted' }, text);
export const code = (text) => el('code', {}, text);
export const badge = (text, tone) => el('span', { class: `badge ${tone}` }, text);

/** Creates a table. `columns` maps each heading to the function that makes its cell from a row. */
export function table(rows, columns, whenEmpty) {
  if (rows.length === 0) return note(whenEmpty);
  const cells = (row) => Object.entries(columns).map(([heading, cell]) =>
    el('td', { 'data-heading': heading }, cell(row)));
  return el('table', {},
    el('thead', {}, el('tr', {}, Object.keys(columns).map((heading) => el('th', { scope: 'col' }, heading)))),
    el('tbody', {}, rows.map((row) => el('tr', {}, cells(row)))));
}

/** Gives an element new content. Unchanged nodes stay, and with them the focus and selected text. */
export function update(element, content) {
  const label = element.contains(document.activeElement) && document.activeElement.ariaLabel;
  updateChildren(element, el('div', {}, content));
  // Rows may have moved, and the focused button must keep its meaning.
  if (label && document.activeElement.ariaLabel !== label) {
    document.activeElement.blur();
    [...element.querySelectorAll('button')].find((button) => button.ariaLabel === label)?.focus();
  }
}

function updateChildren(element, model) {
  const wanted = [...model.childNodes];
  wanted.forEach((next, index) => {
    const old = element.childNodes[index];
    if (!old) {
      element.append(next);
    } else if (old.cloneNode().isEqualNode(next.cloneNode())) {
      old.onclick = next.onclick;
      updateChildren(old, next);
    } else {
      old.replaceWith(next);
    }
  });
  while (element.childNodes.length > wanted.length) element.lastChild.remove();
}
