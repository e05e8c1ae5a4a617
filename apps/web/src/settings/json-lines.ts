/** Reads keys and values from JSON Lines, as `lattice store export` writes them. The command reads many more shapes. */
import { LatticeError } from "@lattice/model/errors";

/** Every member applies a batch in one step, which must not keep it from answering. */
const BATCH_COUNT_MAX = 400;
const BATCH_BYTES_MAX = 256 << 10;
const LINE_LENGTH_MAX = 4 << 20;
const FIELDS = new Set(["key", "value", "key_base64", "value_base64"]);

interface Entry {
  readonly line: number;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

interface Batch {
  readonly firstLine: number;
  readonly entries: Entry[];
}

/** Throws at the first invalid line. */
export async function* entryBatches(file: AsyncIterable<Uint8Array>): AsyncGenerator<Batch> {
  let batch: Batch = { firstLine: 1, entries: [] };
  let line = 0;
  let bytes = 0;
  for await (const lines of linesOf(file)) {
    for (const text of lines) {
      line++;
      if (text.trim() === "") continue;
      const entry = entryOf(text);
      if (typeof entry === "string") throw invalid(`line ${line} ${entry}`);
      batch.entries.push({ ...entry, line });
      bytes += entry.key.length + entry.value.length;
      if (batch.entries.length < BATCH_COUNT_MAX && bytes < BATCH_BYTES_MAX) continue;
      yield batch;
      batch = { firstLine: line + 1, entries: [] };
      bytes = 0;
    }
  }
  if (batch.entries.length > 0) yield batch;
}

async function* linesOf(file: AsyncIterable<Uint8Array>): AsyncGenerator<readonly string[]> {
  const decoder = new TextDecoder("utf-8", { fatal: true });
  const decode = (chunk?: Uint8Array): string => {
    try {
      return decoder.decode(chunk, { stream: chunk !== undefined });
    } catch {
      throw invalid("the file is neither a backup nor UTF-8 text");
    }
  };
  let rest = "";
  for await (const chunk of file) {
    const lines = (rest + decode(chunk)).split("\n");
    rest = lines.pop()!;
    yield lines;
    if (rest.length > LINE_LENGTH_MAX) throw invalid("a line is longer than 4 MiB");
  }
  yield [rest + decode()];
}

/** Returns a problem as text. */
function entryOf(text: string): Omit<Entry, "line"> | string {
  let fields: Readonly<Record<string, unknown>>;
  try {
    fields = JSON.parse(text) as typeof fields;
  } catch {
    // The browser's message differs by browser, and the number of the line says enough.
    return "is not JSON";
  }
  if (!text.trimStart().startsWith("{")) return "is not a JSON object";
  if (Object.keys(fields).some((name) => !FIELDS.has(name))) return 'has other fields than "key" and "value"';
  const key = bytesOf(fields, "key");
  const value = bytesOf(fields, "value");
  if (typeof key === "string") return key;
  if (typeof value === "string") return value;
  return key.length === 0 ? "has an empty key" : { key, value };
}

function bytesOf(fields: Readonly<Record<string, unknown>>, name: string): Uint8Array | string {
  const plain = fields[name];
  const encoded = fields[`${name}_base64`];
  if (encoded === undefined)
    return typeof plain === "string" && plain.isWellFormed()
      ? new TextEncoder().encode(plain)
      : `has no text in "${name}"`;
  if (plain !== undefined) return `has both "${name}" and "${name}_base64"`;
  const problem = `has invalid base64 in "${name}_base64"`;
  try {
    return typeof encoded === "string"
      ? Uint8Array.from(atob(encoded), (each) => each.charCodeAt(0))
      : problem;
  } catch {
    // `atob` has only one reason to throw.
    return problem;
  }
}

function invalid(what: string): LatticeError {
  return new LatticeError(
    "invalid-argument",
    `${what}: correct it, or use "lattice store import FILE", which also reads CSV and other JSON`,
  );
}
