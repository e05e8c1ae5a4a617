import { Dexie, liveQuery } from "dexie";
import { LIST_COUNT, makeIssues } from "../issues.ts";
import { countTransactions } from "./count-transactions.ts";
import { runPage } from "./run-page.ts";

const database = new Dexie("issues");
database.version(1).stores({ issues: "id, [status+rank]" });
const issues = database.table("issues");

runPage({
  fill: ({ count }) => issues.bulkAdd(makeIssues(count)),
  async open(show) {
    await database.open();
    liveQuery(() =>
      issues
        .where("[status+rank]")
        .between(["todo", 0], ["todo", Infinity])
        .reverse()
        .limit(LIST_COUNT)
        .toArray(),
    ).subscribe(show);
  },
  setTitle: (id, title) => void issues.update(id, { title }),
  writeCount: countTransactions(),
});
