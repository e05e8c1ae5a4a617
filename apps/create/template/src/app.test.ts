import { inMemory } from "@lattice/app/memory";
import { expect, test } from "vitest";
import { app } from "./app.ts";

test("two people edit a task while they are apart, and both edits stay", async () => {
  await using network = await inMemory(app, "ann", "ben");
  const [ann, ben] = network.members;
  const id = await ann.tables.tasks.insert({ title: "Buy milk" });
  await network.settled();

  network.part(ben);
  await ann.tables.tasks.update(id, { title: "Buy oat milk" });
  await ben.tables.tasks.update(id, { isDone: true });
  await network.join(ben);

  for (const { tables } of [ann, ben])
    expect(await tables.tasks.get(id)).toMatchObject({ title: "Buy oat milk", isDone: true });
}, 60_000);
