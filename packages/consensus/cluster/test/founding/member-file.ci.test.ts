/** `cluster.json` as release 0.7 writes it, before and after the founding. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../../../../test/harness/temporary-directory.ts";
import { readMemberFile } from "../../src/member/start/member-file.ts";

const MEMBER = `"cluster": "c", "member": "1", "name": "m1", "isFirst": true, "known": { "asOf": 0, "members": [] }`;

test.each([
  [`"format": 2, "nonces": ["a"]`, { standing: { isFounded: false, nonces: [10] }, hasLog: false }],
  [
    `"format": 1, "nonces": ["a", "b"], "hasLog": true`,
    { standing: { isFounded: true, nonces: [10, 11] }, hasLog: true },
  ],
  [`"format": 1`, { standing: undefined, hasLog: false }],
])("a member file with %s opens", (fields, expected) => {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, "cluster.json"), `{ ${fields}, ${MEMBER} }`);
  expect(readMemberFile(directory)).toMatchObject(expected);
});
