// Dialogs that read the application's data: questions with one field, open transactions, and backups.

const maxTransactions = 100;

/** Opens a form with one field. The handler returns the content to show below it, or throws the message to show. */
function openQuestion(title, label, properties, verb, answer) {
  const input = element("input", { required: true, autocomplete: "off", ...properties }), result = element("div", { role: "status" });
  let asked = 0;

  // An answer belongs to the text that was sent, so it is never shown below another.
  const show = (...content) => {
    result.replaceChildren(...content);
    return ++asked;
  };
  const submit = async event => {
    event.preventDefault();
    const mine = show(element("p", {}, "Asking …"));
    const content = await answer(input.value).catch(failure => [element("p", { className: "bad" }, failure.message)]);
    if (mine === asked) show(...content);
  };
  openDialog(title, element("form", { on: { submit, input: () => show() } }, element("label", {}, element("span", {}, label), input), result,
    buttons(cancel("Close"), element("button", { type: "submit", className: "main" }, verb))));
}

function chooseShard({ region, shards }) {
  openQuestion(`Open a shard of ${region}`, "Number, or 0 for the coordinator", { type: "number", min: 0 }, "Open", async number => {
    const shard = shards.find(each => each.number === Number(number));
    if (!shard) throw new Error(`${region} has no shard ${number}.`);
    location.hash = encodeURIComponent(shard.group);
    return [];
  });
}

/** Lists a region's locks and unconfirmed commits, oldest first, and keeps the list current while the dialog is open. */
async function showTransactions(region) {
  const summary = element("p", { role: "status" }, "Asking the shards …"), warning = element("p", { className: "bad" }), rows = element("tbody");
  const head = element("tr", {}, ...["Transaction", "Aggregate", "State", "Age"].map(title => element("th", { scope: "col" }, title)));
  const table = element("div", { className: "transactions", tabIndex: 0, role: "group", ariaLabel: "Open transactions", hidden: true },
    element("table", {}, element("thead", {}, head), rows));
  const row = ({ id, phase, aggregate, shard, home_region, home_id, steps }) => {
    const age = element("td"), state = phase === "locked" ? `Locked until ${home_id} of ${home_region} decides` : `Committed, waits for ${count(steps, "aggregate")}`;
    return {
      node: element("tr", {}, element("td", {}, id), element("td", {}, aggregate, element("small", {}, linkTo(`${region}.${shard}`, `Shard ${shard}`))), element("td", {}, state), age),
      update: ({ age_ms }) => setText(age, age_ms < 1000 ? milliseconds(age_ms) : duration(age_ms)),
    };
  };
  const shards = numbers => `${numbers.length === 1 ? "shard" : "shards"} ${list(numbers)}`;
  openDialog(`Open transactions of ${region}`, summary, warning, table, buttons(cancel("Close")));
  while (dialog.open && summary.isConnected) {
    try {
      // A shard without a majority delays the answer for longer than other requests may take.
      const { open, locks, commits, stale_shards, unreachable_shards } = await getJson(route`regions/${region}/transactions`, AbortSignal.timeout(6 * requestTimeout));
      const listed = Math.min(open.length, maxTransactions), rest = listed < locks + commits ? ` The oldest ${whole.format(listed)} are listed.` : "";
      setText(summary, open.length ? `${count(locks, "lock")} and ${count(commits, "unconfirmed commit")}.${rest}` : "No open transaction was found.");
      setText(warning, [unreachable_shards.length && `No answer from ${shards(unreachable_shards)}: the list may be incomplete.`,
        stale_shards.length && `No majority in ${shards(stale_shards)}: the list may be out of date.`].filter(Boolean).join(" "));
      table.hidden = !open.length;
      keep(rows, open.slice(0, listed), ({ age_ms, ...part }) => JSON.stringify(part), row);
    } catch (failure) {
      setText(summary, "The open transactions are unknown.");
      setText(warning, failure.message);
      table.hidden = true;
    }

    // Each request wakes every idle shard.
    do await new Promise(resume => setTimeout(resume, 2 * interval)); while (document.hidden);
  }
}

function confirmBackup(name, path) {
  openDialog(`Back up ${name}?`,
    element("p", {}, "It keeps working meanwhile. The file contains all of its data, unencrypted, and is saved when it is complete. For more than a few gigabytes, use the smr tool."),
    buttons(cancel(), button("Download", "main", () => {
      dialog.close();
      download(name, path);
    })));
}

/** Receives the whole backup before it is saved, so that an error is shown and no partial file is left. */
async function download(name, path) {
  const notice = notify(`Backing up ${name} …`);
  try {
    const answer = await request(path, null);
    let received = 0;
    const counter = new TransformStream({
      transform(chunk, next) {
        notice.progress(`Backing up ${name}: ${bytes((received += chunk.length))} …`);
        next.enqueue(chunk);
      },
    });
    const file = await new Response(answer.body.pipeThrough(counter)).blob().catch(() => { throw new Error("The transfer was interrupted. See the node's log."); });
    const href = URL.createObjectURL(file);
    element("a", { href, download: /filename="?([^";]+)/.exec(answer.headers.get("Content-Disposition"))?.[1] ?? `${name}.backup` }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
    notice.end(`Done: the backup of ${name} has ${bytes(file.size)}.`);
  } catch (failure) {
    notice.fail(`No backup of ${name}: ${failure.message}`);
  }
}
