import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { expect, it, onTestFinished, vi } from "vitest";
import { openMap } from "../../src/index.ts";
import { dataDirectory } from "../data-directories.ts";

const WRITE_COUNT = 40;
const listen = [{ host: "127.0.0.1" }];

it("checks the signatures of a join in the thread pool", async () => {
  await using ann = await openMap(dataDirectory(), { listen });
  for (let at = 1; at <= WRITE_COUNT; at++) await ann.set("count", `${at}`);
  const verify = vi.spyOn(crypto, "verify");
  syncBuiltinESMExports();
  onTestFinished(() => {
    verify.mockRestore();
    syncBuiltinESMExports();
  });
  await using ben = await openMap(dataDirectory(), { listen, invite: await ann.invite() });
  expect(await ben.get("count")).toBe(`${WRITE_COUNT}`);
  expect(verify.mock.calls.some((call) => typeof call.at(-1) === "function")).toBe(true);
});
