// Everything is put into the page as text: nothing that a member says is ever read as HTML.

const byId = id => document.getElementById(id);

/** An element with properties (or attributes, where it has no such property), listeners under "on", and children. */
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

/** Changes a text only where it differs, so that selections stay and readers are not told what they know. */
function say(target, text) {
  if (target.textContent !== text) target.textContent = text;
}

/** Keeps one child for each key, in order, and makes or removes only what has changed: focus stays where it is. */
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
    if (child.node !== place) parent.insertBefore(child.node, place);
    before = child.node;
    child.update(item);
  }
}
