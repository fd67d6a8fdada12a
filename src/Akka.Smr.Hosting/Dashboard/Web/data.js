// Dialogs that read the application's data: the look-up of an aggregate, and backups.

/** Opens a form with one field. The handler returns the content to show below it, or throws the message to show. */
function openQuestion(title, label, properties, verb, answer) {
  const input = element("input", { required: true, autocomplete: "off", ...properties }), result = element("div", { role: "status" });
  let asked = 0;
  const submit = async event => {
    event.preventDefault();
    const mine = ++asked;
    const content = await answer(input.value).catch(failure => [element("p", { className: "bad" }, failure.message)]);
    if (mine === asked) result.replaceChildren(...content);
  };
  openDialog(title, element("form", { on: { submit } }, element("label", {}, element("span", {}, label), input), result,
    element("div", { className: "buttons" }, button("Close", "", () => dialog.close()), element("button", { type: "submit", className: "main" }, verb))));
}

function chooseShard({ region, shards }) {
  openQuestion(`Open a shard of ${region}`, "Number, or 0 for the coordinator", { type: "number", min: 0 }, "Open", async number => {
    const shard = shards.find(each => each.number === Number(number));
    if (!shard) throw new Error(`${region} has no shard ${number}.`);
    location.hash = encodeURIComponent(shard.group);
    return [];
  });
}

function askForAggregate(region) {
  openQuestion(`Look up an aggregate of ${region}`, "Aggregate id", { spellcheck: false }, "Look up", async id => {
    const text = await (await request(`regions/${region}/aggregate`, { query: `?id=${encodeURIComponent(id)}` })).text();
    const found = JSON.parse(text);
    const place = [...(found.shard ? [linkTo(`${region}.${found.shard}`, `Shard ${found.shard}`), ", "] : []), `slice ${found.slice}`];
    if (!found.exists) return [element("p", {}, `There is no aggregate with the id “${id}”. It would be here: `, ...place, ".")];
    const timers = found.timers.map(({ key, due_in_ms }) => `${key} ${due_in_ms > 0 ? `in ${duration(due_in_ms)}` : "is due"}`);
    const facts = [["Place", place], ["Events", [whole.format(found.sequence)]], ["Type", [found.type]], timers.length && ["Timers", [list(timers)]],
      found.pending_effects && ["Effects", [`${whole.format(found.pending_effects)} pending`]], found.importing && ["Import", ["in progress"]]];

    // Numbers keep their digits: a 64-bit id or a decimal does not fit into a JavaScript number.
    const { state } = JSON.parse(text, (_, value, context) => (typeof value === "number" && context ? JSON.rawJSON(context.source) : value));
    return [
      element("dl", {}, ...facts.filter(Boolean).flatMap(([name, content]) => [element("dt", {}, name), element("dd", {}, ...content)])),
      element("pre", { tabIndex: 0, ariaLabel: "State" }, JSON.stringify(state, null, 2)),
    ];
  });
}

function confirmBackup(name, path) {
  openDialog(`Back up ${name}?`,
    element("p", {}, "It keeps working meanwhile. The file contains all of its data, unencrypted, and is saved when it is complete. For more than a few gigabytes, use the smr tool."),
    element("div", { className: "buttons" }, cancel(), button("Download", "main", () => {
      dialog.close();
      download(name, path);
    })));
}

/** Receives the whole backup before it is saved, so that an error is shown and no partial file is left. */
async function download(name, path) {
  const notice = notify(`Backing up ${name} …`);
  try {
    const answer = await request(path, { signal: null });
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
