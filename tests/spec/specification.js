// Evaluates a Quint specification on events. This is the only file that uses Quint's internal interfaces, which is why its version is
// pinned. They are many times faster than generating Quint source for each trace, and they download nothing.
const fs = require('node:fs')
const path = require('node:path')

const quint = name => require(`@informalsystems/quint/dist/src/${name}`)
const { newIdGenerator } = quint('idGenerator')
const { parse } = quint('parsing/quintParserFrontend')
const { fileSourceResolver } = quint('parsing/sourceResolver')
const { walkModule } = quint('ir/IRVisitor')
const { newRng } = quint('rng')
const { noExecutionListener } = quint('runtime/trace')
const { Evaluator } = quint('runtime/impl/evaluator')
const { buildExpr } = quint('runtime/impl/builder')
const { rv } = quint('runtime/impl/runtimeValue')

/** A parsed specification, with the modules that it imports. */
class Specification {
  /** The declarations by name. */
  declarations = new Map()

  /** The calls of `guard` by name. */
  guards = new Map()

  constructor(file) {
    const source = fileSourceResolver(new Map()).lookupPath(path.dirname(file), path.basename(file))
    const { modules, table, errors } = parse(newIdGenerator(), file, source, fs.readFileSync(file, 'utf8'))
    if (errors.length > 0) throw new Error(`Cannot parse ${file}: ${errors.map(error => error.message).join('; ')}`)
    this.table = table
    for (const module of modules) {
      module.declarations.forEach(declaration => this.declarations.set(declaration.name, declaration))
      walkModule({ enterApp: call => call.opcode === 'guard' && this.guards.set(call.args[0].value, call) }, module)
    }
  }

  /** Converts JSON to a value of a Quint type. Lists, sets and records are arrays; a record has its fields in declaration order. */
  toValue(json, type) {
    if (type.kind === 'const') return this.toValue(json, this.declarations.get(type.name).type)
    if (type.kind === 'int' && Number.isSafeInteger(json)) return rv.mkInt(json)
    if (type.kind === 'str' && typeof json === 'string') return rv.mkStr(json)
    if (type.kind === 'list' && Array.isArray(json)) return rv.mkList(json.map(item => this.toValue(item, type.elem)))
    if (type.kind === 'set' && Array.isArray(json)) return rv.mkSet(json.map(item => this.toValue(item, type.elem)))
    if (type.kind === 'rec' && Array.isArray(json) && json.length === type.fields.fields.length)
      return rv.mkRecord(type.fields.fields.map((field, i) => [field.fieldName, this.toValue(json[i], field.fieldType)]))
    throw new Error(`${JSON.stringify(json)} is not a valid ${type.kind}`)
  }
}

/** One behavior of a specification. The guard that `without` names always holds. `seed` determines the choices of `any` and `oneOf`. */
class Behavior {
  #specification
  #evaluator
  #failedGuard

  constructor(specification, { without, seed = 1 } = {}) {
    const onUserOperatorReturn = (call, args) => {
      if (call.opcode === 'guard' && !args[1].toBool()) this.#failedGuard = args[0].toStr()
    }
    this.#specification = specification
    this.#evaluator = new Evaluator(specification.table, { ...noExecutionListener, onUserOperatorReturn }, newRng(BigInt(seed)))
    const { builder } = this.#evaluator
    if (without) builder.memo.set(specification.guards.get(without).id, buildExpr(builder, { id: -1n, kind: 'bool', value: true }))
  }

  /** Takes an action. Returns the name of the guard that refuses it, or undefined. Throws if the event is malformed. */
  take([name, ...args]) {
    const action = this.#specification.declarations.get(name)
    const types = action?.expr?.params?.map(parameter => parameter.typeAnnotation) ?? []
    if (action?.qualifier !== 'action' || types.length !== args.length)
      throw new Error(`there is no action ${name} with ${args.length} arguments`)
    this.#failedGuard = 'a condition without a name'
    if (!this.holds(name, args.map((arg, i) => this.#specification.toValue(arg, types[i])))) return this.#failedGuard
    this.#evaluator.ctx.varStorage.shiftVars()
  }

  /** Evaluates a Boolean definition in the current state. */
  holds(name, args = []) {
    const { builder, ctx } = this.#evaluator
    const body = buildExpr(builder, this.#specification.declarations.get(name).expr)(ctx)
    const result = args.length > 0 ? body.chain(operator => operator.toArrow()(ctx, args)) : body
    if (result.isLeft()) throw new Error(result.value.message)
    return result.value.toBool()
  }
}

module.exports = { Specification, Behavior }
