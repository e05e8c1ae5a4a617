import { expect, it, onTestFinished, vi } from "vitest";
import { until } from "../../../../../test/harness/until.ts";
import { alone, titles, watched } from "../tracker.ts";

it("keeps own rows in order while the node has only the first, and has given it a later time", async () => {
  const { ann, issues } = await alone();
  const lists = [await watched(issues.query()), await watched(issues.query({ orderBy: "$updated" }))];
  const { client } = ann.tablesStore;
  const { write } = { ...client };
  const disk = Promise.withResolvers<void>();
  onTestFinished(() => disk.resolve());
  vi.spyOn(client, "write")
    .mockImplementationOnce(write)
    .mockImplementationOnce((request) => disk.promise.then(() => write(request)));
  const calledMs = Date.now() - 1_000;
  const clock = vi.spyOn(Date, "now").mockReturnValue(calledMs);
  for (const title of ["first", "second"]) void issues.insert({ title });
  clock.mockRestore();
  await until(() => expect(lists[0]!.now().some(({ $created }) => $created > calledMs)).toBe(true));
  for (const { now } of lists) expect(titles(now())).toEqual(["first", "second"]);
});
