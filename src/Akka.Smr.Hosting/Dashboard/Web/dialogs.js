// Menus, forms, confirmations and notices. A change is chosen in a dialog, confirmed, and then submitted in the background.

const dialog = byId("dialog");
const button = (text, className, click) => element("button", { type: "button", className, on: { click } }, text);
const buttons = (...content) => element("div", { className: "buttons" }, ...content);
const cancel = (text = "Cancel") => button(text, "", () => dialog.close());

// The second click of a double-click lands on whatever the first one has opened.
for (const type of ["mousedown", "click"]) {
  dialog.addEventListener(type, event => {
    if (event.detail < 2 || !event.target.closest("button")) return;
    event.preventDefault();
    event.stopPropagation();
  }, true);
}

function openDialog(title, ...content) {
  dialog.replaceChildren(element("h2", { id: "dialog-title" }, title), ...content);
  if (!dialog.open) dialog.showModal();
  dialog.querySelector("input, select, button:enabled")?.focus();
}

const refuse = (title, reason) => openDialog(title, element("p", { className: "bad", role: "alert" }, reason), buttons(cancel("Close")));

/** Opens a menu of choices, each { title, text, run, isGrave, obstacle }. One with an obstacle shows that, and cannot be chosen. */
function openMenu(title, choicesOf, note = "") {
  const menu = element("div", { className: "choices" });
  const item = choice => {
    const text = element("small");
    const node = element("button", { type: "button", className: choice.isGrave ? "grave" : "", on: { click: () => choice.obstacle || choice.run() } },
      element("b", {}, choice.title), text);
    return {
      node,
      update(next) {
        choice = next;
        node.ariaDisabled = `${Boolean(choice.obstacle)}`;
        setText(text, choice.obstacle || choice.text);
      },
    };
  };
  menu.refresh = () => keep(menu, choicesOf().filter(Boolean), choice => choice.title, item);
  menu.refresh();
  openDialog(title, ...(note ? [element("p", {}, note)] : []), menu, buttons(cancel()));
}

/** Keeps an open menu current. It may have been opened before the page learned of a change. */
const refreshMenu = () => dialog.open && dialog.querySelector(".choices")?.refresh();

/**
 * Opens a form that leads to a confirmation. Each field is [name, label, hint, properties]; options make it a drop-down list. `changeOf`
 * turns the values into a change, or throws the message to show.
 */
function openForm(title, text, fields, changeOf, ...more) {
  const inputs = fields.map(([name, label, hint, properties]) => {
    const { options, ...rest } = properties;
    const input = options
      ? element("select", { name, required: true }, ...options.map(([value, shown]) => element("option", { value, selected: String(value) === String(rest.value) }, shown)))
      : element("input", { name, required: true, autocomplete: "off", ...rest });
    return element("label", {}, element("span", {}, label), input, ...(hint ? [element("small", {}, hint)] : []));
  });
  const error = element("p", { className: "bad", role: "alert" });
  const submit = event => {
    event.preventDefault();
    try {
      confirm(changeOf(Object.fromEntries(new FormData(event.target))));
    } catch (invalid) {
      setText(error, invalid.message);
    }
  };
  openDialog(title, element("p", {}, text), element("form", { on: { submit } }, ...inputs, error,
    buttons(...more, cancel(), element("button", { type: "submit", className: "main" }, "Continue"))));
}

/**
 * Asks for confirmation of a change, which has:
 * - `title`, `consequence` and `verb`: the question, what the change costs, and the name of the button;
 * - `typed`: for a destructive change, the name that the operator must type;
 * - `obstacle`: a function that returns the reason why the change cannot succeed now;
 * - `target`, `action` and `body`: the request;
 * - `doing` and `done`: the notices. `done` may be a function of the response.
 */
function confirm(change) {
  const { title, consequence, verb, typed } = change;
  const isRefused = () => {
    const reason = change.obstacle?.();
    if (reason) refuse(title, reason);
    return Boolean(reason);
  };
  if (isRefused()) return;
  const go = element("button", { type: "submit", className: typed ? "danger" : "main", disabled: Boolean(typed) }, verb);
  const input = element("input", { autocomplete: "off", autocapitalize: "off", spellcheck: false, on: { input: () => (go.disabled = input.value.trim() !== typed) } });
  const submit = event => {
    event.preventDefault();
    if (isRefused()) return;
    dialog.close();
    submitChange(change);
  };

  // The field or Cancel has the focus, so pressing Enter changes nothing.
  openDialog(title, element("p", {}, consequence),
    ...(page.answers.isOld ? [element("p", { className: "bad" }, "The page's data is old, so the consequences may be different.")] : []),
    element("form", { on: { submit } },
      typed ? element("label", {}, element("span", { className: "sure" }, `To confirm, type ${typed}`), input) : element("p", { className: "sure" }, "Are you sure?"),
      buttons(cancel(), go)));
}

async function submitChange(change) {
  const { target, action, body = {}, doing, done } = change;
  const notice = notify(`${doing} …`);
  try {
    const said = await post(target, action, body);
    if (!said.error) notice.end(typeof done === "function" ? await done(said) : done);
    else if (said.error === "unknown") notice.fail(`${doing}: the outcome is unknown. ${said.detail ?? ""} Check the page before you repeat it.`);
    else notice.fail(`Not done: ${said.detail ?? said.error}`, ...(said.error === "no_live_majority" && change.forced ? [button("Force …", "", () => confirm(change.forced))] : []));
  } catch (failure) {
    notice.fail(`Not done: ${failure.message}`);
  }
  page.answers.poll();
}

/** Shows a notification at the bottom of the page. Success messages disappear automatically. */
function notify(text) {
  const words = element("span", {}, text);
  const notice = element("div", { className: "notice" }, words);
  byId("notices").append(notice);
  return {
    progress: message => setText(words, message),
    end(message) {
      setText(words, message);
      setTimeout(() => notice.remove(), Math.max(6000, 90 * message.length));
    },
    fail(message, ...actions) {
      setText(words, message);
      notice.classList.add("bad");
      notice.append(...actions, button("Dismiss", "", () => notice.remove()));
    },
  };
}
