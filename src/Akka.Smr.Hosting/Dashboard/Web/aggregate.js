// The look-up of an aggregate: its state, and its events.

const eventsPerPage = 20;

/** Returns a response twice: as values, and with the digits of its numbers. A 64-bit id or a decimal does not fit into a JavaScript number. */
async function getExactJson(path) {
  const text = await (await request(path)).text();
  return [JSON.parse(text), JSON.parse(text, (_, value, context) => (typeof value === "number" && context ? JSON.rawJSON(context.source) : value))];
}

const jsonBlock = (label, value) => element("pre", { tabIndex: 0, ariaLabel: label }, JSON.stringify(value, null, 2));
const factList = facts => element("dl", {}, ...facts.filter(Boolean).flatMap(([name, ...content]) => [element("dt", {}, name), element("dd", {}, ...content)]));

function askForAggregate(region) {
  openQuestion(`Look up an aggregate of ${region}`, "Aggregate id", { spellcheck: false }, "Look up", async id => {
    const [found, { state }] = await getExactJson(route`regions/${region}/aggregate?id=${id}`);
    const place = [...(found.shard ? [linkTo(`${region}.${found.shard}`, `Shard ${found.shard}`), ", "] : []), `slice ${found.slice}`];

    // An aggregate that has ended may still have events.
    if (!found.exists) return [element("p", {}, `There is no aggregate with the id “${id}”. It would be here: `, ...place, "."), eventList(region, id)];
    const timers = found.timers.map(({ key, due_in_ms }) => `${key} ${due_in_ms > 0 ? `in ${duration(due_in_ms)}` : "is due"}`);
    return [
      factList([["Place", ...place], ["Events", whole.format(found.sequence)], ["Type", found.type], timers.length && ["Timers", list(timers)],
        found.pending_effects && ["Effects", `${whole.format(found.pending_effects)} pending`], found.importing && ["Import", "in progress"]]),
      jsonBlock("State", state),
      eventList(region, id, found.sequence + 1),
    ];
  });
}

function eventItem({ sequence, at, type, tags, metadata, transaction, is_last, missing_before, unreadable }, content) {
  const time = element("time", { dateTime: at }, `${day.format(new Date(at))}, ${clock.format(new Date(at))}`);
  const name = element("b", { className: content === null ? "bad" : "" }, type.replace(/\[.*/s, "").replace(/^.*[.+]/s, ""));
  return element("li", {}, element("details", {}, element("summary", {}, element("span", {}, whole.format(sequence)), name, time),
    factList([["Type", type], ["Time", at], tags.length && ["Tags", tags.join(", ")], transaction && ["Transaction", transaction], ...Object.entries(metadata)]),
    content === null ? element("p", { className: "bad" }, `This node cannot read the event. ${unreadable ?? ""}`) : jsonBlock(`Event ${sequence}`, content)),
    ...(is_last ? [element("p", {}, "The aggregate has ended with this event.")] : []),
    ...(missing_before ? [element("p", {}, `${count(missing_before, "event is", "events are")} missing before it.`)] : []));
}

/** Lists events in pages, newest first. It starts before a sequence number, so that the list ends with the state that is shown. */
function eventList(region, id, before) {
  const items = element("ol"), note = element("p"), more = button("Older events", "", load);
  const node = element("section", { className: "history", ariaLabel: "Events" }, items, note, more);
  let isLoading = false;
  more.hidden = true;
  load();
  return node;

  async function load() {
    if (isLoading) return;
    isLoading = true;
    note.className = "";
    setText(note, "Reading its events …");
    try {
      const path = route`regions/${region}/aggregate/events?id=${id}&limit=${eventsPerPage}`;
      const [{ events, next, is_truncated }, exact] = await getExactJson(before ? path + route`&before=${before}` : path);
      items.append(...events.map((event, i) => eventItem(event, exact.events[i].event)));
      before = next;
      more.hidden = !next;
      setText(more, "Older events");
      setText(note, is_truncated ? "Earlier events are no longer retained." : items.childElementCount ? "" : "It has no events.");
    } catch (failure) {
      note.className = "bad";
      more.hidden = false;
      setText(more, "Try again");
      setText(note, `Its events cannot be read: ${failure.message}`);
    }
    isLoading = false;
  }
}
