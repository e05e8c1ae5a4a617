import { createIndexes } from "tinybase/indexes";
import { createMergeableStore } from "tinybase/mergeable-store";
import { createIndexedDbPersister } from "tinybase/persisters/persister-indexed-db";
import { LIST_COUNT, makeIssues } from "../issues.ts";
import { countTransactions } from "./count-transactions.ts";
import { runPage } from "./run-page.ts";

const store = createMergeableStore();
const persister = createIndexedDbPersister(store, "issues");

runPage({
  async fill({ count }) {
    store.setTable("issues", Object.fromEntries(makeIssues(count).map(({ id, ...fields }) => [id, fields])));
    await persister.save();
  },
  async open(show) {
    await persister.load();
    const indexes = createIndexes(store);
    indexes.setIndexDefinition("byStatus", "issues", "status", "rank", undefined, (a, b) => b - a);
    const render = (): void => {
      const ids = indexes.getSliceRowIds("byStatus", "todo").slice(0, LIST_COUNT);
      show(ids.map((id) => ({ id, title: store.getCell("issues", id, "title") })));
    };
    store.addDidFinishTransactionListener(render);
    render();
  },
  setTitle(id, title) {
    // Saving begins with a save of everything, which would otherwise count as part of the start.
    if (!persister.isAutoSaving()) void persister.startAutoSave();
    store.setCell("issues", id, "title", title);
  },
  writeCount: countTransactions(),
});
