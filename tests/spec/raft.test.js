// Tests the specification itself. Usage: node raft.test.js
const assert = require('node:assert/strict')
const path = require('node:path')
const { test } = require('node:test')
const { start, accepted, refused } = require('./examples')
const { Specification, Behavior } = require('./specification')

const model = new Specification(path.join(__dirname, 'model.qnt'))

function behaviorAfter(events, options) {
  const behavior = new Behavior(model, options)
  for (const event of [...start, ...events]) {
    const guard = behavior.take(event)
    assert.ok(!guard, `${JSON.stringify(event)} is refused by "${guard}"`)
  }
  return behavior
}

function findsViolation(behavior, action = 'intactStep', samples = 200) {
  for (let sample = 0; sample < samples; sample++) {
    behavior.take(['init'])
    for (let step = 0; step < 80 && !behavior.take([action]); step++) {
      if (!behavior.holds('safety')) return true
    }
  }
  return false
}

for (const [name, trace] of Object.entries(accepted)) test(`accepted: ${name}`, () => assert.ok(behaviorAfter(trace).holds('safety')))

for (const [name, { by, needs = by, trace, harm }] of Object.entries(refused)) {
  test(`refused: ${name}`, () => assert.equal(behaviorAfter(trace.slice(0, -1)).take(trace.at(-1)), by))
  test(`${harm ? 'unsafe' : 'accepted'} without "${needs}": ${name}`, () => {
    const weakened = behaviorAfter([...trace, ...(harm ?? [])], { without: needs })
    if (harm) assert.equal(weakened.holds('safety'), false)
  })
}

test('every guard has an example that needs it', () =>
  assert.deepEqual(new Set(Object.values(refused).map(example => example.needs ?? example.by)), new Set(model.guards.keys())))

// A model that never gets anywhere would also be safe.
for (const without of ['the term does not fall', "no voter's log is more recent", 'the log is cut only at a conflict'])
  test(`random simulation violates safety without "${without}"`, () => assert.ok(findsViolation(new Behavior(model, { without }))))

test('random simulation with corruption violates safety without the floor', () =>
  assert.ok(findsViolation(new Behavior(model, { without: "no voter's floor is more recent" }), 'step')))

test('random simulation with flexible quorums and announcements is safe', () =>
  assert.ok(!findsViolation(new Behavior(model), 'flexibleStep', 15)))
