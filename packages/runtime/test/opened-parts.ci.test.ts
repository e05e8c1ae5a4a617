import { expect, test } from "vitest";
import { OpenedParts } from "../src/opened-parts.ts";

test("closes all parts, and then throws the first error", async () => {
  const parts = new OpenedParts();
  const closed: string[] = [];
  for (const name of ["lock", "node", "socket"])
    parts.add(() => {
      closed.push(name);
      throw new Error(name);
    });
  await expect(parts.close()).rejects.toThrow("socket");
  expect(closed).toEqual(["socket", "node", "lock"]);
});
