// All content is inserted as text, so data from a member is never parsed as HTML.

const byId = id => document.getElementById(id);

/** Creates an element with properties (or attributes, if it has no such property), listeners under "on", and children. */
function element(tag, properties = {}, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(properties)) {
    if (name === "on")
      for (const [event, listener] of Object.entries(value)) made.addEventListener(event, listener);
    else if (name in made) made[name] = value;
    else made.setAttribute(name, value);
  }
  made.append(...children);
  return made;
}

/** Sets a text only if it differs, so that selections are kept and screen readers do not repeat it. */
function setText(target, text) {
  if (target.textContent !== text) target.textContent = text;
}

/** Inserts or moves a node. A browser takes the focus from an element that moves. */
function insert(parent, node, place) {
  const focused = node.contains(document.activeElement) && document.activeElement;
  parent.insertBefore(node, place);
  if (focused) focused.focus({ preventScroll: true });
}

/** Keeps one child for each key, in order, and creates or removes only those that changed, so that the focus is kept. */
function keep(parent, items, keyOf, make) {
  const kept = parent.kept ??= new Map();
  const keys = new Set(items.map(keyOf));
  for (const [key, child] of kept) {
    if (!keys.has(key)) {
      child.node.remove();
      kept.delete(key);
    }
  }
  let before = null;
  for (const item of items) {
    const key = keyOf(item);
    if (!kept.has(key)) kept.set(key, make(item));
    const child = kept.get(key);
    const place = before ? before.nextSibling : parent.keptAfter ? parent.keptAfter.nextSibling : parent.firstChild;
    if (child.node !== place) insert(parent, child.node, place);
    before = child.node;
    child.update(item);
  }
}

/** Keeps the rows of a table, each given as its texts. The first text is its key. */
function showRows(body, rows) {
  keep(body, rows, row => row[0], row => {
    const cells = row.map((_, i) => (i ? element("td") : element("th", { scope: "row" })));
    return { node: element("tr", {}, ...cells), update: texts => texts.forEach((text, i) => setText(cells[i], text)) };
  });
}
