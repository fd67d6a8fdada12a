// Formats numbers and times.

const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const brief = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });
const rough = new Intl.NumberFormat("en", { maximumSignificantDigits: 2 });
const clock = new Intl.DateTimeFormat(undefined, { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" });
const day = new Intl.DateTimeFormat(undefined, { month: "short", day: "numeric" });

const count = (number, one, many = `${one}s`) => `${whole.format(number)} ${number === 1 ? one : many}`;

/** Rounds a rate, but never to zero. */
const amount = rate => (rate > 0 && rate < 1 ? "< 1" : whole.format(rate));

const commandRate = rate => `${amount(rate)} ${rate > 0 && rate < 1.5 ? "command" : "commands"}/s`;

/** Rounds the progress of unfinished work, but never to 100. */
const percent = done => Math.min(99, Math.floor(done));

function bytes(size) {
  const units = ["bytes", "KB", "MB", "GB", "TB"];
  let unit = 0;
  for (; size >= 1000 && unit < units.length - 1; unit++) size /= 1000;
  return `${unit ? brief.format(size) : whole.format(size)} ${units[unit]}`;
}

const milliseconds = time => (time < 1000 ? `${rough.format(time)} ms` : `${rough.format(time / 1000)} s`);

function duration(ms) {
  const seconds = Math.round(ms / 1000);
  if (seconds < 60) return `${Math.max(1, seconds)} s`;
  return seconds < 3600 ? `${Math.floor(seconds / 60)} min` : count(Math.floor(seconds / 3600), "hour");
}

function moment(at) {
  const date = new Date(at);
  return date.toDateString() === new Date().toDateString() ? clock.format(date) : day.format(date);
}

/** "n1", "n1 and n2", "n1, n2 and n3" */
const list = (names, last = "and") => (names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} ${last} ${names.at(-1)}`);

const sentences = all => all.filter(Boolean).join(" ");
const byName = new Intl.Collator("en", { numeric: true }).compare;
const hostOf = address => address.replace(/^.*@/, "");

const kinds = { voter: "a voter", learner: "a learner", witness: "a witness", incoming: "a voter", removed: "removed" };
