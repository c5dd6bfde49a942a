// Checks the arguments of calls. JavaScript and protobuf both convert whatever they are given: an array
// becomes bytes, a string is read as base64, and a misspelt field is dropped. Each function here returns a
// copy that means the same as its argument, or throws a TypeError or a RangeError that names it.
import { inspect, types } from 'node:util';

/**
 * The error for an argument of the wrong type. It shows no text and no bytes, which may be secret.
 * @param {string} name
 * @param {unknown} value
 * @param {string} wanted
 */
export function wrongType(name, value, wanted) {
  return new TypeError(`${name} must be ${wanted}, but is ${describe(value)}`);
}

/** @param {unknown} value */
function describe(value) {
  if (typeof value === 'string') return 'a string';
  if (typeof value === 'function') return 'a function';
  if (types.isPromise(value)) return 'a promise: await it';
  if (typeof value === 'object' && value !== null) return `an instance of ${value.constructor?.name ?? 'Object'}`;
  return inspect(value);
}

/**
 * A key or a value. Text becomes UTF-8.
 * @param {string} name
 * @param {unknown} value
 * @returns {Buffer}
 */
export function binary(name, value) {
  if (typeof value === 'string') {
    if (value.isWellFormed()) return Buffer.from(value);
    throw new TypeError(`${name} has half of a surrogate pair, which UTF-8 cannot store: cut text between code points`);
  }
  if (!types.isUint8Array(value)) throw wrongType(name, value, 'a string, a Buffer or a Uint8Array');
  if (value.length === 0 && types.isArrayBuffer(value.buffer) && value.buffer.detached) {
    throw new TypeError(`${name} has lost its bytes, because its memory was transferred: pass a copy`);
  }
  return Buffer.from(value);
}

/**
 * An integer, from a number, a BigInt or decimal text.
 * @param {string} name
 * @param {unknown} value
 * @param {{ bits?: number, signed?: boolean }} [width]
 * @returns {bigint}
 */
export function integer(name, value, { bits = 64, signed = true } = {}) {
  if (typeof value === 'number') {
    if (!Number.isInteger(value)) throw new RangeError(`${name} must be a whole number, but is ${value}`);
    if (!Number.isSafeInteger(value)) throw new RangeError(`${name} is ${value}, which may have been rounded: give a BigInt`);
  } else if (typeof value !== 'bigint' && !(typeof value === 'string' && /^(0|-?[1-9]\d*)$/.test(value))) {
    throw wrongType(name, value, 'a whole number, a BigInt or decimal digits');
  }
  const exact = BigInt(value);
  if ((signed ? BigInt.asIntN : BigInt.asUintN)(bits, exact) !== exact) {
    const range = signed ? `-2^${bits - 1} to 2^${bits - 1} - 1` : `0 to 2^${bits} - 1`;
    throw new RangeError(`${name} must be from ${range}, but is ${exact}`);
  }
  return exact;
}

/**
 * @param {string} name
 * @param {unknown} value
 * @returns {boolean}
 */
export function flag(name, value) {
  if (typeof value !== 'boolean') throw wrongType(name, value, 'true or false');
  return value;
}

/**
 * An array whose elements, and holes, have each passed a check.
 * @template T
 * @param {string} name
 * @param {unknown} value
 * @param {(name: string, element: unknown) => T} check
 * @returns {T[]}
 */
export function list(name, value, check) {
  if (!Array.isArray(value)) throw wrongType(name, value, 'an array');
  return Array.from(value, (element, i) => check(`${name}[${i}]`, element));
}

/**
 * A plain object that has only known properties. Any other object would pass for one without options.
 * @param {string} name
 * @param {unknown} value
 * @param {string[]} known
 * @returns {Record<string, unknown>}
 */
export function options(name, value, known) {
  const prototype = typeof value === 'object' && value !== null ? Object.getPrototypeOf(value) : undefined;
  // Not compared with Object.prototype, because a test runner's sandbox has its own.
  if (prototype === undefined || (prototype !== null && Object.getPrototypeOf(prototype) !== null)) {
    throw wrongType(`the options of ${name}`, value, `an object with some of ${known.join(', ')}`);
  }
  const given = { .../** @type {object} */ (value) };
  const unknown = Object.keys(given).filter((option) => !known.includes(option));
  if (unknown.length > 0) throw new TypeError(`${name} has no option ${unknown.join(', ')}: it has ${known.join(', ')}`);
  return given;
}

/**
 * Refuses the arguments behind a call's last one, such as the second key of `delete('a', 'b')`.
 * @param {string} call with its parameters
 * @param {unknown[]} extra
 */
export function noMore(call, extra) {
  if (extra.length > 0) throw new TypeError(`${call} takes no further arguments, but got ${extra.length} more`);
}

/**
 * @typedef {{ name: string, label: string, type: string, typeName: string }} Field
 * @typedef {{ name: string, field: Field[], nestedType: Message[], oneofDecl: { name: string }[] }} Message
 */

/** Checks the messages that a caller writes itself against their definitions in the proto files. */
export class Messages {
  /** @type {Record<string, { type?: Message }>} */
  #definitions;

  /** @param {Record<string, { type?: Message }>} definitions of one package, as proto-loader gives them */
  constructor(definitions) {
    this.#definitions = definitions;
  }

  /**
   * @param {string} name
   * @param {unknown} value
   * @param {string} typeName
   */
  check(name, value, typeName) {
    return this.#message(name, value, [this.#find(typeName, [])]);
  }

  /**
   * @param {string} typeName
   * @param {Message[]} within the messages around it, the nearest first
   * @returns {Message}
   */
  #find(typeName, within) {
    const [outer, inner] = typeName.split('.');
    const found = within.flatMap((each) => each.nestedType).find(({ name }) => name === outer) ?? this.#definitions[outer]?.type;
    if (!found) throw new Error(`the proto files have no message ${typeName}`);
    return inner === undefined ? found : this.#find(inner, [found]);
  }

  /**
   * @param {string} name
   * @param {unknown} value
   * @param {Message[]} types its own, and those of the messages around it
   * @returns {Record<string, unknown>}
   */
  #message(name, value, types) {
    const [type] = types;
    const given = options(name, value, type.field.map((field) => field.name));
    const fields = type.field.filter((field) => given[field.name] !== undefined);
    // Of several kinds, a node would see only the last. The definitions do not tell which fields a oneof has.
    const kinds = fields.map((field) => field.name).filter((field) => field !== 'key');
    if (kinds.length > 1 && type.oneofDecl.some((oneof) => oneof.name === 'kind')) {
      throw new TypeError(`${name} has ${kinds.join(' and ')}: give each its own ${type.name}`);
    }
    return Object.fromEntries(fields.map((field) => {
      const check = (/** @type {string} */ path, /** @type {unknown} */ each) => this.#field(path, each, field, types);
      const path = `${name}.${field.name}`;
      return [field.name, field.label === 'LABEL_REPEATED' ? list(path, given[field.name], check) : check(path, given[field.name])];
    }));
  }

  /**
   * @param {string} name
   * @param {unknown} value
   * @param {Field} field
   * @param {Message[]} within
   * @returns {unknown}
   */
  #field(name, value, { type, typeName }, within) {
    const width = /^TYPE_([US]?)INT(32|64)$/.exec(type);
    if (width) return `${integer(name, value, { bits: Number(width[2]), signed: width[1] !== 'U' })}`;
    if (type === 'TYPE_BOOL') return flag(name, value);
    if (type === 'TYPE_BYTES') return binary(name, revived(value));
    if (type === 'TYPE_MESSAGE') return this.#message(name, value, [this.#find(typeName, within), ...within]);
    if (typeof value !== 'string') throw wrongType(name, value, 'a string');
    return value;
  }
}

/**
 * Undoes what `JSON.stringify` does to a Buffer, so that a cursor can be stored.
 * @param {any} value
 * @returns {unknown}
 */
function revived(value) {
  const data = value?.type === 'Buffer' ? value.data : undefined;
  return Array.isArray(data) && data.every((byte) => byte === (byte & 0xff)) ? Buffer.from(data) : value;
}
