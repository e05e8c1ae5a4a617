/** A small page. test/packaging/browser-bundle.ci.test.ts checks its size. */
import { join, open, takeInvite } from "@lattice/browser";

const invite = takeInvite();
const notes = invite === undefined ? await open() : await join(invite);
await notes.put("hello", "world");
for await (const { key, value } of notes.watch()) console.log(key, value);
