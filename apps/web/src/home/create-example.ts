/** Creates a small real store for a first look. */
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { describeMethods } from "../data/store-methods.ts";
import { upload } from "../keys/upload.ts";
import { KEYS_TYPE } from "../stores/store-kinds.ts";

const TEXTS: Readonly<Record<string, string | object>> = {
  "read me":
    "This is a real store, and it exists only on this device.\n\nChange a key, delete one and undo it, or drop a file here.\nInvite another device under Members, or destroy the store under Settings.\n",
  "customers/1001": { name: "Ada Lovelace", city: "London", plan: "team", seats: 12 },
  "customers/1002": { name: "Grace Hopper", city: "New York", plan: "solo", seats: 1 },
  "customers/1003": { name: "Alan Turing", city: "Manchester", plan: "team", seats: 4 },
  "notes/shopping": "Coffee\nOat milk\nPrinter paper\n",
  settings: { currency: "EUR", reminders: true, workdays: ["Mon", "Tue", "Wed", "Thu"] },
};

/** Returns the id of the store. */
export async function createExample(): Promise<string> {
  const picture = await drawPicture();
  const id = toHex((await lattice.store.create({ name: "example", type: KEYS_TYPE, inAccount: true })).id);
  const { signal } = new AbortController();
  const methods = await describeMethods(lattice, id, signal);
  const put = (name: string, blob: Blob): Promise<unknown> =>
    upload({
      id,
      methods,
      key: new TextEncoder().encode(name),
      blob,
      over: [],
      signal,
      onProgress: () => undefined,
    });
  await Promise.all([
    ...Object.entries(TEXTS).map(([name, value]) =>
      put(name, new Blob([typeof value === "string" ? value : JSON.stringify(value, undefined, 2)])),
    ),
    put("photos/hills.png", picture),
  ]);
  return id;
}

/** Drawing it takes fewer bytes than shipping it. */
function drawPicture(): Promise<Blob> {
  const canvas = Object.assign(document.createElement("canvas"), { width: 480, height: 300 });
  const pen = canvas.getContext("2d")!;
  const shapes = [
    ["#cfe6f5", "M0 0H480V300H0Z"],
    ["#f6c453", "M330 80a36 36 0 1 0 72 0a36 36 0 1 0-72 0"],
    ["#7fb08a", "M0 200Q120 90 260 190T480 170V300H0Z"],
    ["#3f7d58", "M0 250Q140 290 280 225T480 240V300H0Z"],
  ] as const;
  for (const [colour, path] of shapes) {
    pen.fillStyle = colour;
    pen.fill(new Path2D(path));
  }
  return new Promise((resolve, reject) =>
    canvas.toBlob((blob) =>
      blob === null ? reject(new Error("the browser cannot draw the picture")) : resolve(blob),
    ),
  );
}
