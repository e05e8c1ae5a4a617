/** Gives an origin of a browser all that a page of a release has stored. The README in `../data` has the format. */
import { readFileSync } from "node:fs";
import { run, type Tab } from "../../web/in-tab.ts";

const DECODE = `const decode = (encoded) => {
  if (typeof encoded !== "object" || encoded === null) return encoded;
  if (Array.isArray(encoded)) return encoded.map(decode);
  const part = () => bytes.slice(encoded.start, encoded.end);
  switch (encoded.$) {
    case undefined: return Object.fromEntries(Object.entries(encoded).map(([name, value]) => [name, decode(value)]));
    case "undefined": return undefined;
    case "Map": return new Map(decode(encoded.entries));
    case "Blob": return new Blob([part()]);
    default: return new globalThis[encoded.$](part().buffer);
  }
};`;

const STORE_DATABASES = `for (const { name, version, stores } of recorded.databases) {
  const opening = indexedDB.open(name, version);
  opening.onupgradeneeded = () => {
    for (const { name, keyPath, records } of stores) {
      const store = opening.result.createObjectStore(name, { keyPath });
      for (const { key, value } of records) store.add(decode(value), keyPath === null ? decode(key) : undefined);
    }
  };
  await new Promise((resolve, reject) => {
    opening.onsuccess = resolve;
    opening.onerror = () => reject(opening.error);
  });
  opening.result.close();
}`;

const STORE_FILES = `for (const { folder, name, content } of recorded.files) {
  const root = await navigator.storage.getDirectory();
  const directory = await root.getDirectoryHandle(folder, { create: true });
  const file = await directory.getFileHandle(name, { create: true });
  await decode(content).stream().pipeTo(await file.createWritable());
}`;

/** `path` lacks the endings `.json` and `.bin`. The tab must not have started Lattice. */
export async function loadOrigin(tab: Tab, path: string): Promise<void> {
  await run(
    tab,
    `const recorded = ${readFileSync(`${path}.json`, "utf8")};
    const bytes = Uint8Array.from(atob("${readFileSync(`${path}.bin`, "base64")}"), (letter) => letter.charCodeAt(0));
    ${DECODE} ${STORE_DATABASES} ${STORE_FILES}
    for (const [key, value] of Object.entries(recorded.localStorage)) localStorage.setItem(key, value)`,
  );
}
