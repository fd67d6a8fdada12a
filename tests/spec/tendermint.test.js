// Tests tendermint.qnt itself: each guard refuses a trace, and random behaviors within the guards are safe.
const assert = require('node:assert/strict')
const { test } = require('node:test')
const { Specification, Behavior } = require('./specification')

const specification = new Specification(`${__dirname}/tendermint.qnt`)
const founded = ['founded', 4, [0], 0]
const votes = (action, round, value, signers) => signers.map(signer => [action, signer, round, value])
const commit = (round, value, signers) => [...votes('precommitted', round, value, signers), ['decided', round, value]]
const decide = (round, value, signers) => [...votes('prevoted', round, value, signers), ...commit(round, value, signers)]
const first = [founded, ...decide(0, 'a', [1, 2])]

const unsafe = {
  'fewer than a third are faulty': [['founded', 4, [0, 1], 0], ...decide(0, 'a', [2]), ...decide(0, 'b', [3])],
  'a validator signs each step once, in order':
    [founded, ...votes('prevoted', 0, 'b', [2, 3]), ...first.slice(1), ...commit(0, 'b', [2, 3])],
  'a prevote is for a valid value': [founded, ...decide(0, 'bad', [1, 2])],
  'a prevote respects the lock': [...first, ['proposed', 1, 1, 'b'], ...decide(1, 'b', [2, 3])],
  'a precommit follows a quorum of prevotes': [...first, ...commit(1, 'b', [2, 3])],
  'a decision has a quorum of precommits': [...first, ['decided', 0, 'b']],
}

// These guards serve progress.
const refused = {
  ...unsafe,
  'a round follows a quorum of precommits': [founded, ['prevoted', 1, 1, '']],
  'only the proposer proposes': [founded, ['proposed', 1, 0, 'a']],
  'a prevote is for a proposal': [...first, ['prevoted', 3, 1, 'b']],
}

for (const guard of specification.guards.keys()) {
  test(`needed: ${guard}`, () => {
    const refusal = behavior => refused[guard].reduce((found, event) => found ?? behavior.take(event), undefined)
    const weakened = new Behavior(specification, { without: guard })
    assert.equal(refusal(new Behavior(specification)), guard)
    assert.equal(refusal(weakened), undefined)
    assert.equal(weakened.holds('safety'), !(guard in unsafe))
  })
}

/** Lets each validator try a random value in each step, and nil if that is refused. Returns true if a behavior is unsafe. */
function findsViolation(without) {
  let state = 1
  const pick = items => items[(state = state * 48271 % 2147483647) % items.length]
  const behavior = new Behavior(specification, { without })
  return Array.from({ length: 60 }).some(() => {
    behavior.take(founded)
    for (let round = 0; round < 5; round++) {
      const favorite = pick(['a', 'b'])
      behavior.take(['proposed', round % 4, round, favorite])
      for (const action of ['prevoted', 'precommitted'])
        for (const p of [1, 2, 3])
          if (behavior.take([action, p, round, pick([favorite, favorite, 'a', 'b'])])) behavior.take([action, p, round, ''])
      for (const value of ['a', 'b']) behavior.take(['decided', round, value])
    }
    return !behavior.holds('safety')
  })
}

test('random behaviors are safe', () => assert.equal(findsViolation(), false))
test('random behaviors fork without the lock', () => assert.equal(findsViolation('a prevote respects the lock'), true))
