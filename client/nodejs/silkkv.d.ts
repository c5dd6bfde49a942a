/// <reference types="node" />
import type { ChannelCredentials, GrpcObject } from '@grpc/grpc-js';

/** A key or a value. Text is stored as UTF-8, and bytes are copied at the call. */
export type Bytes = string | Uint8Array;

/** A whole number. Beyond 2^53, give a BigInt or decimal digits. */
export type Integer = number | bigint | `${bigint}`;

/** Grows with every write to a key. It is decimal text, because a number would round it. */
export type Version = `${bigint}`;

export interface Entry {
  key: Buffer;
  /** Empty in a scan of keys only. */
  value: Buffer;
  version: Version;
  /** The time that the key has left. A key without a TTL has none. */
  ttlMillis?: number;
}

export interface Options {
  /** Default: plaintext. */
  credentials?: ChannelCredentials | undefined;
  /** Limits the retries of a call, and how long a watch may be without a node. Default: 30,000. */
  deadlineMillis?: number | undefined;
}

/** Each of `prefix`, `start`, `end` and `after` narrows the range. */
export interface ScanOptions {
  prefix?: Bytes | undefined;
  /** Inclusive. */
  start?: Bytes | undefined;
  /** Exclusive. */
  end?: Bytes | undefined;
  /** The last key of the page before. */
  after?: Bytes | undefined;
  reverse?: boolean | undefined;
  /** The most entries, so 0 gives none. Default: Infinity. */
  limit?: Integer | undefined;
  keysOnly?: boolean | undefined;
}

export interface CommitResult {
  applied: boolean;
  /** If it was not applied: the index of the first condition that failed. */
  failedCondition?: number;
  /** For each change, the version of its key afterwards; '0' for an absent key, and for a prefix. */
  versions: Version[];
  /** The sum of each increment, unless the batch is `withoutCounters`. */
  counters: bigint[];
}

export interface WatchOptions {
  key: Bytes;
  /** Watches all keys that start with `key`. */
  prefix?: boolean | undefined;
}

/** How far a watch has come. Store all of it, as with `JSON.stringify`: it has further fields. */
export interface Cursor {
  readonly key: Buffer;
  readonly prefix: boolean;
  readonly positions: readonly unknown[];
}

export interface Change {
  /** After DELETE_RANGE, the keys from `key` to before `end` are gone. After INGEST, scan them again. */
  kind: 'PUT' | 'DELETE' | 'EXPIRE' | 'DELETE_RANGE' | 'INGEST';
  key: Buffer;
  value: Buffer;
  end: Buffer;
  version: Version;
  /** The TTL that a put has left its key; '0' for none. */
  millisLeft: `${bigint}`;
}

export interface WatchEvent {
  changes: Change[];
  cursor: Cursor;
}

/** See kv.proto for this message and its parts. */
export interface WriteRequest {
  conditions?: readonly Condition[];
  mutations?: readonly Mutation[];
  skipVersions?: boolean;
  skipCounters?: boolean;
}

export type Condition = { key: Bytes } & (
  | { absent: true }
  | { present: true }
  | { versionEquals: Integer }
  | { valueEquals: Bytes }
  | { noneNewer: { end?: Bytes; sequence: Integer } });

export type Mutation =
  | { put: { key: Bytes; value: Bytes } }
  | { putKeepingTtl: { key: Bytes; value: Bytes } }
  | { expiringPut: { key: Bytes; value: Bytes; ttlMillis: Integer } }
  | { delete: { key: Bytes } }
  | { deleteRange: { start?: Bytes; end?: Bytes; fromFirst?: boolean; toLast?: boolean } }
  | { touch: { key: Bytes; ttlMillis: Integer } }
  | { increment: Increment }
  | { boundedIncrement: { increment: Increment } & Bound }
  | { max: { key: Bytes; value: Integer } }
  | { min: { key: Bytes; value: Integer } };

export interface Increment {
  key: Bytes;
  delta: Integer;
  ttlMillis?: Integer;
}

/** The sums that an increment may leave. */
export interface Bound {
  atLeast?: Integer;
  atMost?: Integer;
}

export interface WriteResponse {
  applied: boolean;
  version: Version;
  failedCondition: number;
  foundVersion: Version;
  counters: `${bigint}`[];
  versions: Version[];
}

/** The gRPC stubs of kv.proto and watch.proto. They check nothing, and read a string as base64. */
export const v1: GrpcObject;

/** Text as UTF-8, or a copy of bytes. */
export function bytes(text: Bytes): Buffer;

/** Conditions and changes for `commit`. A TTL is from 1 ms to 100 years. A bad argument throws at once. */
export class Batch {
  #private;

  /** The version is that of `put`, `entry` or `scan`. An absent key has 0. */
  ifVersion(key: Bytes, version: Integer | string): this;
  ifValue(key: Bytes, value: Bytes): this;
  ifAbsent(key: Bytes): this;
  ifPresent(key: Bytes): this;
  /** Without a TTL, the key stays for ever. */
  put(key: Bytes, value: Bytes, ttlMillis?: Integer): this;
  /** The key keeps its TTL. An absent key gets none. */
  putKeepingTtl(key: Bytes, value: Bytes): this;
  delete(key: Bytes): this;
  /** The commit refuses an empty prefix. */
  deletePrefix(prefix: Bytes): this;
  /** Gives a key a new TTL; nothing if it is absent. */
  touch(key: Bytes, ttlMillis: Integer): this;
  /** The delta defaults to 1. An absent key counts as 0, and only such a key gets the TTL. */
  increment(key: Bytes, delta?: Integer, ttlMillis?: Integer): this;
  /** If the sum is outside of the bound, the commit fails with the `reason` BOUND_EXCEEDED and the `key`. */
  boundedIncrement(key: Bytes, delta: Integer, bound: Bound): this;
  /** Keeps the larger of the key's number and the value. An absent key gets the value. */
  max(key: Bytes, value: Integer): this;
  /** Keeps the smaller. */
  min(key: Bytes, value: Integer): this;
  /** The result has no counters. Commits that increment the same keys then do not wait for each other. */
  withoutCounters(): this;
}

/**
 * A connection to a cluster. A call with a bad argument fails with a TypeError or a RangeError, and
 * changes nothing. A node's refusal has the `reason` of error.proto, unless it ends a scan, and
 * gRPC's `code`, unless it ends a watch.
 * After any other error a write may have been applied, but not twice.
 */
export class SilkKv implements Disposable {
  #private;

  /** Each endpoint is one HOST:PORT. */
  constructor(endpoints: readonly string[], options?: Options);

  get(key: Bytes): Promise<Buffer | undefined>;
  entry(key: Bytes): Promise<Entry | undefined>;
  /** Returns the key's new version. Without a TTL, the key stays for ever. */
  put(key: Bytes, value: Bytes, ttlMillis?: Integer): Promise<Version>;
  delete(key: Bytes): Promise<void>;
  /** Gives a key a new TTL. Returns whether the key exists. */
  touch(key: Bytes, ttlMillis: Integer): Promise<boolean>;
  /** Returns the sum. See {@link Batch.increment}. */
  increment(key: Bytes, delta?: Integer, ttlMillis?: Integer): Promise<bigint>;

  /** Applies all changes of a batch if all its conditions hold, and else none. */
  commit(batch: Batch): Promise<CommitResult>;
  /** Like `commit`, for what a batch lacks, such as range conditions. */
  write(request: WriteRequest): Promise<WriteResponse>;

  /**
   * Sets distinct keys to the values that `change` computes from their present ones, one for each key;
   * null deletes a key. Each key keeps its TTL. If another client changes one of them meanwhile, `change`
   * runs again. Returns what it returned last.
   */
  transact<const Keys extends readonly Bytes[], const Result extends readonly (Bytes | null)[]>(
    keys: Keys,
    change: (values: { -readonly [Index in keyof Keys]: Buffer | undefined }) => Result | PromiseLike<Result>,
  ): Promise<Result>;

  /** Yields entries in the order of their keys, each once, also when nodes fail. */
  scan(options?: ScanOptions): AsyncGenerator<Entry, void>;

  /**
   * Yields changes without gaps or repeats, also when nodes fail. Start with options, or with a cursor
   * that it has yielded. The first event has no changes, and tells that the watch is open.
   */
  watch(start: WatchOptions | Cursor): AsyncGenerator<WatchEvent, void>;

  /** End your watches first. */
  close(): void;
  [Symbol.dispose](): void;
}
