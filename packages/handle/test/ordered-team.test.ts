import { kvstore } from "@lattice/kvstore";
import { defineOrderedStore, jsonClient } from "@lattice/store";
import { expect, it, onTestFinished } from "vitest";
import { memoryDevices } from "../src/memory/index.ts";

const seats = defineOrderedStore({
  type: "acme:seats",
  op: { "~standard": { validate: (value: unknown) => ({ value }) } },
  apply: (state, op) => state.set("last", op),
  read: (state): unknown => state.get("last") ?? null,
});

it("creates a team of an ordered type, unless it is given a window", async () => {
  const world = memoryDevices(["ann"], { types: [kvstore, seats] });
  onTestFinished(() => world.close());
  const ann = world.devices[0]!;
  const options = { type: seats, isForAccount: true };
  const windowed = { ...options, window: "30d" };
  await expect(ann.create("hall", windowed)).rejects.toThrow("is ordered");
  const hall = jsonClient(seats, (await ann.create("hall", options)).client);
  await hall.submit({ seat: 14 });
  expect(await hall.read()).toEqual({ seat: 14 });
});
