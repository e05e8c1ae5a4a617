/**
 * Saves the last typing of a page that is closed or reloaded. Each team sets this up while it opens.
 *
 * Typing waits for a moment before it is written, and a page that closes has no time left to reach IndexedDB. Only
 * `localStorage` is synchronous. So the page leaves its unsaved typing there, and the next page that opens the team
 * writes it. Each of these writes is harmless if it has happened already.
 *
 * The typing of circles waits there unsealed, in the profile that also has the device's key.
 */
import { fromHex, LatticeError, toHex } from "@lattice/model";
import { rowsV1, type RowsClient } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";

const TRY_COUNT_MAX = 5;

export interface Unsaved {
  /** Typing into fields, and new rows. Each change has `expected`, so it never replaces a later value or deletion. */
  readonly changes: readonly rowsV1.Change[];
  /** Updates of rich texts, which Yjs can apply twice. */
  readonly texts: readonly rowsV1.PushTextRequest[];
}

export interface UnsavedTypingOptions {
  /** Names the store and the member, so that no other team or identity of this site writes the typing. */
  readonly owner: string;
  readonly client: Pick<Methods<RowsClient>, "write" | "pushText">;
  /** Returns what is not on disk at this moment. */
  readonly unsaved: () => Unsaved;
  /** Writes all of that in the usual way. */
  readonly flush: () => Promise<void>;
  /** Aborts when the team closes. */
  readonly closed: AbortSignal;
}

/**
 * The JSON of an entry in `localStorage`: the messages of `Unsaved`, encoded and in hex. Later releases read it too.
 */
interface Entry {
  readonly changes: readonly string[];
  readonly texts: readonly string[];
}

/** Watches for the end of this page, and writes what earlier pages have left. Does nothing outside a page. */
export async function keepUnsavedTyping(options: UnsavedTypingOptions): Promise<void> {
  if (!("document" in globalThis)) return;
  const prefix = `lattice:unsaved:${options.owner}:`;
  saveWhenPageEnds(prefix, options);

  const keys = withStorage((storage) => Object.keys(storage).filter((key) => key.startsWith(prefix))) ?? [];
  // A time follows the prefix, so this is the order in which the pages have ended.
  for (const key of keys.sort()) await finishEntry(options.client, key);
}

/** Writes an entry, and removes it unless it is worth another try at the next start. */
async function finishEntry(client: UnsavedTypingOptions["client"], key: string): Promise<void> {
  const json = withStorage((storage) => storage.getItem(key));
  // Another tab may have removed the entry meanwhile.
  if (json === undefined || json === null) return;
  const isFinished = await writeEntry(client, json);
  if (isFinished) withStorage((storage) => storage.removeItem(key));
}

/**
 * After `visibilitychange`, a page keeps running, so it only writes its typing at once, whether it is now hidden or
 * shown. After `pagehide` it may end, so it also leaves the typing in `localStorage`.
 */
function saveWhenPageEnds(prefix: string, { client, unsaved, flush, closed }: UnsavedTypingOptions): void {
  const onEvent = ({ type }: Event): void => {
    const { changes, texts } = unsaved();
    if (changes.length + texts.length === 0) return;

    // The random suffix separates the entries of two tabs that close in the same millisecond.
    const key = prefix + Date.now() + toHex(crypto.getRandomValues(new Uint8Array(4)));
    const entry: Entry = {
      changes: changes.map((change) => toHex(rowsV1.Change.toBinary(change))),
      texts: texts.map((text) => toHex(rowsV1.PushTextRequest.toBinary(text))),
    };
    if (type === "pagehide") withStorage((storage) => storage.setItem(key, JSON.stringify(entry)));
    // If the page lives long enough, the next one has nothing to do. `flush` also resolves after a failed write, so
    // only writing the entry shows that it may go.
    void flush().then(() => finishEntry(client, key));
  };

  // `visibilitychange` is fired at the document. With capture, this listener on the window gets it first.
  const useCapture = true;
  for (const name of ["pagehide", "visibilitychange"]) {
    addEventListener(name, onEvent, useCapture);
    closed.addEventListener("abort", () => removeEventListener(name, onEvent, useCapture));
  }
}

/**
 * Resolves to true if the entry is finished, and to false if it is worth another try at the next start. Each change and
 * text is a write of its own, so one that is refused for good does not stop the others. After a temporary failure, the
 * whole entry is repeated next time. A damaged entry counts as finished.
 */
function writeEntry(client: UnsavedTypingOptions["client"], json: string): Promise<boolean> {
  return attempt(async () => {
    const { changes = [], texts = [] } = JSON.parse(json) as Partial<Entry>;
    const writes = [
      ...changes.map((hex) => () => client.write({ changes: [rowsV1.Change.fromBinary(fromHex(hex)!)] })),
      ...texts.map((hex) => () => client.pushText(rowsV1.PushTextRequest.fromBinary(fromHex(hex)!))),
    ];
    for (const write of writes) {
      const isFinished = await attempt(write);
      if (!isFinished) return false;
    }
    return true;
  });
}

/**
 * Resolves to whether `save` is finished: it has succeeded, or can never succeed. It is not finished if it fails for a
 * temporary reason, or itself resolves to false.
 *
 * The tab that runs the node often changes while pages reload, and the outcome of a write is then unknown. That write is
 * repeated at once, before the user can type over the value that it expects.
 */
async function attempt(save: () => Promise<object | boolean>, triesLeft = TRY_COUNT_MAX): Promise<boolean> {
  try {
    return (await save()) !== false;
  } catch (caught) {
    const error = LatticeError.from(caught);
    const isInDoubt = error.details["outcome"] === "unknown";
    if (isInDoubt && triesLeft > 1) return await attempt(save, triesLeft - 1);

    // oxlint-disable-next-line no-console
    console.warn(`Lattice: the last typing before this page was closed could not be saved: ${error.message}`);
    // `closed` is final only for this page. The next one opens the team again.
    const isTemporary = isInDoubt || error.retry || error.code === "closed";
    return !isTemporary;
  }
}

function withStorage<T>(use: (storage: Storage) => T): T | undefined {
  try {
    return use(localStorage);
  } catch {
    // The storage is blocked or full. The write to IndexedDB may still succeed.
    return undefined;
  }
}
