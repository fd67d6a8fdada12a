// Checks that random runs of the specifications of order are safe, and unsafe without any one guard. Usage: node order.test.js
const assert = require('node:assert/strict')
const path = require('node:path')
const { test } = require('node:test')
const { Specification, Behavior } = require('./specification')

function findsViolation(behavior) {
  for (let sample = 0; sample < 1000; sample++) {
    behavior.take(['init'])
    for (let step = 0; step < 30; step++) {
      if (!behavior.take(['step']) && !behavior.holds('safety')) return true
    }
  }
  return false
}

for (const file of ['order.qnt', 'routes.qnt']) {
  const model = new Specification(path.join(__dirname, file))
  test(`${file} is safe`, () => assert.ok(!findsViolation(new Behavior(model))))
  for (const without of model.guards.keys())
    test(`${file} is unsafe without "${without}"`, () => assert.ok(findsViolation(new Behavior(model, { without }))))
}
