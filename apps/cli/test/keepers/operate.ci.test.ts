/** The words and exit codes of an operator's commands, with a stand-in for the keeper. */
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { createServer } from "node:http";
import { basename, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { run, temporaryDirectory } from "../harness.ts";

const TEAM = "a".repeat(64);
const ANSWERS = { accounts: { result: [] }, deleteAccount: { result: [TEAM] }, revoke: { result: "acme" } };
/** The stand-in listens on a Unix socket, and a keeper on Windows uses a pipe. */
const IS_WINDOWS = process.platform === "win32";

async function operate(line: string, answers: Record<string, object>) {
  const directory = temporaryDirectory();
  mkdirSync(join(directory, "teams"));
  const all: Record<string, object> = { ...ANSWERS, ...answers };
  const server = createServer(({ url }, response) => response.end(JSON.stringify(all[basename(url!)] ?? {})));
  await once(server.listen(join(directory, "keeper.sock")), "listening");
  onTestFinished(() => void server.close());
  return await run(["keeper", ...line.split(" ")], { env: { LATTICE_KEEPER_DATA: directory } });
}

test
  .skipIf(IS_WINDOWS)
  .each(["suspend acme", "resume acme", "limit acme --teams 3", "revoke acme", "delete acme --yes"])(
  '"%s" succeeds, and warns of what only follows later',
  async (line) => {
    expect(await operate(line, { unfinished: { result: ["the rest follows"] } })).toMatchObject({
      code: 0,
      err: expect.stringContaining("warning: the rest follows"),
    });
  },
);

test.skipIf(IS_WINDOWS)("verify distinguishes an outage from damage", async () => {
  const outage = { team: TEAM, text: "cannot use the bucket", isUnchecked: true };
  expect(await operate("verify", { verify: { result: [outage] } })).toMatchObject({
    code: 1,
    err: "error: could not check 1 team: follow the advice above, and verify again\n",
  });
  const { err } = await operate("verify", { verify: { result: [outage, { team: TEAM, text: "damaged" }] } });
  expect(err).toMatch(/1 problem: check the keeper's storage; .*could not check 1 team/);
});
