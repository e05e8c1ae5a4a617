/** The ports to the two servers that hold the truth. Their errors are for the operator, and have `details.engine`. */

export interface Engines {
  readonly database: Database;
  readonly bucket: Bucket;
}

export interface Database {
  /** For messages, without a password. */
  readonly name: string;
  /**
   * Runs one statement as a transaction, and resolves when that is durable. After an error it may still take effect. There are no
   * longer transactions, because a frozen process would keep their locks.
   */
  query<Row>(text: string, values?: readonly unknown[], how?: { readonly isLease: true }): Promise<Row[]>;
  close(): Promise<void>;
}

export interface Bucket {
  readonly name: string;
  /** Undefined if the bucket is there, and has no such object. */
  get(key: string): Promise<Uint8Array | undefined>;
  put(key: string, bytes: Uint8Array): Promise<void>;
  delete(key: string): Promise<void>;
  /** Returns the next keys in order; none at the end. */
  list(range: { readonly prefix: string; readonly after: string | undefined }): Promise<string[]>;
}

export async function* pagesOf(bucket: Bucket, prefix: string): AsyncIterable<string[]> {
  for (let keys: string[] = []; (keys = await bucket.list({ prefix, after: keys.at(-1) })).length > 0;)
    yield keys;
}

export async function getJson<Value>(bucket: Bucket, key: string): Promise<Value | undefined> {
  const bytes = await bucket.get(key);
  return bytes && (JSON.parse(new TextDecoder().decode(bytes)) as Value);
}

export function putJson(bucket: Bucket, key: string, value: unknown): Promise<void> {
  return bucket.put(key, Buffer.from(JSON.stringify(value)));
}
