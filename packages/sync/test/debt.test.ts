import { expect, it } from "vitest";
import { owedPositions } from "../src/debt.ts";
import { Club, put, talk } from "./stores.ts";

it("exactly the owed records are found, whether or not they are the end of the log", async () => {
  const club = await Club.of(2);
  const [a, b] = [await club.store(0), await club.store(1)];
  for (const store of [a, b, b, a, b]) {
    await put(store, "k", "v");
    await talk(a, b, club.clock);
  }
  const records = [...a.log.records({ from: 2 })];
  for (let ofA = 1; ofA <= 6; ofA++)
    for (let ofB = 1; ofB <= 5; ofB++)
      for (const until of [a.log.head.wseq, a.log.head.wseq - 2]) {
        const owed = [
          { author: a.author, fromSeq: ofA },
          { author: b.author, fromSeq: ofB },
        ];
        const expected = records
          .filter(
            ({ intention }) => intention.seq >= (Buffer.compare(intention.author, a.author) ? ofB : ofA),
          )
          .map(({ wseq }) => wseq);
        expect([...owedPositions(a.log, owed, until)]).toEqual(expected.filter((wseq) => wseq <= until));
      }
});
