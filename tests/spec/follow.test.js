// Tests that the checker accepts nothing that it has not checked completely. Usage: node follow.test.js
const assert = require('node:assert/strict')
const { spawnSync } = require('node:child_process')
const fs = require('node:fs')
const os = require('node:os')
const path = require('node:path')
const { test } = require('node:test')
const { start, accepted } = require('./examples')
const { followFolder } = require('./follow')
const { Specification, Behavior } = require('./specification')

const raft = new Specification(path.join(__dirname, 'raft.qnt'))
const events = [...start, ...accepted['a leader commits several entries at once']]
const toText = (list, count = list.length) => [...list, ['end', count]].map(event => `${JSON.stringify(event)}\n`).join('')
const except = name => events.filter(event => event[0] !== name)

function inFolder(use) {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'smr-traces-'))
  try {
    return use(folder)
  } finally {
    fs.rmSync(folder, { recursive: true })
  }
}

const follow = (...texts) => inFolder(folder => {
  texts.forEach((text, i) => fs.writeFileSync(path.join(folder, `${i}.ndjson`), text))
  return followFolder(new Behavior(raft), folder)
})

test('complete traces are accepted', () =>
  assert.equal(follow(toText(events), toText(events)), `Accepted 2 traces with ${2 * events.length} events.`))

test('a folder without traces fails', () => assert.throws(() => follow(), /contains no traces/))

for (const [name, text, error] of [
  ['an empty file', '', /is incomplete/],
  ['a file that is cut within a line', toText(events).slice(0, -20), /is incomplete/],
  ['a file that is cut after a line', toText(events).replace(/.*\n$/, ''), /is incomplete/],
  ['a lost line', toText(except('applied'), events.length), /is incomplete/],
  ['a trace without events', toText([]), /must have one "founded"/],
  ['a missing bootstrap', toText(except('founded')), /must have one "founded"/],
  ['a second bootstrap', toText([...events, ...events]), /must have one "founded"/],
  ['a missing election', toText(except('elected')), /1\.ndjson:7: refused by "only the term's leader appends"/],
  ['a missing append', toText(except('extended')), /refused by "a leader created the entries"/],
  ['a missing record', toText(except('stored')), /refused by "a quorum has stored its votes"/],
  ['an unknown event', toText([...events, ['isChosen', 1, 1]]), /there is no action isChosen/],
  ['an unknown member', toText([...events, ['acknowledged', 'z', 1, 1]]), /cannot evaluate/],
  ['an argument of another type', toText([...events, ['requested', '0']]), /not a valid int/],
]) test(`${name} fails`, () => assert.throws(() => follow(toText(events), text), error))

test('the checker exits with 2 if Quint is missing', () => inFolder(folder => {
  for (const file of ['follow.js', 'specification.js']) fs.copyFileSync(path.join(__dirname, file), path.join(folder, file))
  const { status, stderr } = spawnSync(process.execPath, ['follow.js', 'raft.qnt', '.'], { cwd: folder, encoding: 'utf8' })
  assert.match(stderr, /npm ci/)
  assert.equal(status, 2)
}))
