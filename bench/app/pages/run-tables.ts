/** The page of the benchmark of tables, which all libraries share. */
import { idsOf, makeBatches, type Ticket } from "../../tables/tickets.ts";
import type { Shown, Source } from "./run-page.ts";

declare const document: { body: { textContent: string } };
declare const location: { search: string };

interface Library {
  /** Joins with the invite, or imports the batches. Returns the number of rows. */
  fill(source: { invite: string; batches: Ticket[][] }): Promise<number>;
  /** Returns the current rows, and never a preview. */
  list(): Promise<readonly Shown[]>;
}

export function runTables(library: Library): void {
  let batches: Ticket[][] = [];
  const show = async (): Promise<string[]> => {
    const list = await library.list();
    document.body.textContent = list.map(({ title }) => title).join("\n");
    return idsOf(list);
  };
  Object.assign(globalThis, {
    currentRows: location.search === "" ? show() : undefined,
    prepare: (count: number) => void (batches = makeBatches(count)),
    async fill({ count, invite }: Source) {
      if ((await library.fill({ invite, batches })) !== count)
        throw new Error("the page has the wrong number of rows");
      return await show();
    },
  });
}
