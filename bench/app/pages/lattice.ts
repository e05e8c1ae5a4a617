import type { Team } from "@lattice/app";
import { LIST_COUNT } from "../issues.ts";
import { tracker } from "../tracker.ts";
import { runPage } from "./run-page.ts";

let team: Team<typeof tracker.schema> | undefined;
const list = () =>
  team!.tables.issues.query({ where: { status: "todo" }, orderBy: "-rank", limit: LIST_COUNT });

runPage({
  async fill({ invite }) {
    team = await tracker.join(invite);
  },
  async open(show) {
    team ??= await tracker.resume();
    list().subscribe(({ value, isReady }) => show(value, !isReady));
  },
  setTitle(id, title) {
    const { value } = list().getSnapshot();
    void value.find((issue) => issue.id === id)!.$set({ title });
  },
  async writeCount() {
    await team!.confirmed();
    const { key } = await team!.me.ready();
    for await (const [node] of team!.store.watchHoldings())
      if (node !== undefined) return node.seqs[key] ?? 0;
    throw new Error("the store is closed");
  },
});
