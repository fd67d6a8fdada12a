// Checks every trace in a folder against a specification, and stops at the first event that is not allowed.
// Usage: node follow.js SPECIFICATION FOLDER. Exit code: 0 if all are accepted, 1 after a refusal, 2 if the check could not be made.
const fs = require('node:fs')
const path = require('node:path')

/** A guard or the invariant does not hold. */
class Refusal extends Error {}

/** Returns the lines of a trace's events. The file's last line counts them, so that an incomplete file is never accepted. */
function readTrace(file) {
  const lines = fs.readFileSync(file, 'utf8').trimEnd().split(/\r?\n/)
  const [end, expected] = [lines.pop(), `["end",${lines.length}]`]
  if (end !== expected) throw new Error(`${file} is incomplete: its last line must be ${expected}, but is '${end}'.`)
  if (lines.length < 2 || lines.findLastIndex(line => line.includes('"founded"')) !== 0)
    throw new Error(`${file} must have one "founded" event, on its first line, and further events.`)
  return lines
}

/** Checks one trace, and returns the number of its events. */
function followTrace(behavior, file) {
  const lines = readTrace(file)
  lines.forEach((line, i) => {
    let guard
    try {
      guard = behavior.take(JSON.parse(line))
    } catch (error) {
      throw new Error(`${file}:${i + 1}: cannot evaluate ${line}: ${error.message}`)
    }
    if (guard) throw new Refusal(`${file}:${i + 1}: refused by "${guard}": ${line}`)
  })
  if (!behavior.holds('safety')) throw new Refusal(`${file}:${lines.length}: refused by "safety", although every guard holds`)
  return lines.length
}

/** Checks the traces in the order of their seeds, and returns a summary. */
function followFolder(behavior, folder) {
  const files = fs.readdirSync(folder).filter(name => name.endsWith('.ndjson')).sort(new Intl.Collator('en', { numeric: true }).compare)
  if (files.length === 0) throw new Error(`${folder} contains no traces (*.ndjson).`)
  const events = files.reduce((sum, name) => sum + followTrace(behavior, path.join(folder, name)), 0)
  return `Accepted ${files.length} traces with ${events} events.`
}

function main(args) {
  try {
    if (args.length !== 2) throw new Error('Usage: node follow.js SPECIFICATION FOLDER')
    const { Specification, Behavior } = require('./specification')
    console.log(followFolder(new Behavior(new Specification(args[0])), args[1]))
    return 0
  } catch (error) {
    console.error(error.code === 'MODULE_NOT_FOUND' ? `Quint is not installed. Run: npm ci --prefix ${__dirname}` : error.message)
    return error instanceof Refusal ? 1 : 2
  }
}

if (require.main === module) process.exitCode = main(process.argv.slice(2))
module.exports = { followFolder }
