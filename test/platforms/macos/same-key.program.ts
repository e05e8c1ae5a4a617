/** Opens two databases whose lock files get the same key from `ftok`, closes one, and writes to the other. */
import { renameSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openLmdbStorage } from "../../../packages/storage/src/index.ts";

const [folder, calls] = process.argv.slice(2) as [string, string];
if (calls === "macos") await import("./use-macos.ts");

const keyOf = (name: string) => statSync(join(folder, name)).ino & 0xffff;
const open = (name: string) =>
  openLmdbStorage({ path: join(folder, name), tables: ["t"], durability: "lazy" });

const first = open("first.db");
for (let at = 0; ; at++) {
  writeFileSync(join(folder, `${at}`), "");
  if (keyOf(`${at}`) !== keyOf("first.db-lock")) continue;
  renameSync(join(folder, `${at}`), join(folder, "second.db-lock"));
  break;
}
await open("second.db").close();
first.transaction((table) => table("t").put(Uint8Array.of(1), Uint8Array.of(2)));
await first.close();
console.log("written");
