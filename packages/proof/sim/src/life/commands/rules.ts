/** Tables with write rules. Rule 9: a row shows only writes of its author and of admins. */
import { equalBytes, utf8 } from "@lattice/model";
import { rowsV1 } from "@lattice/rows";
import { authorsId } from "@lattice/rows/client";
import { Role } from "@lattice/systemstore";
import { Violation } from "../../violation.ts";
import { cellText, isForeign, personOf, tableOf, versionsOf, writeCell } from "../cells.ts";
import { isWithin, type KnownStore } from "../data-model.ts";
import { picked, rootOn, storeOn, type Step } from "../step.ts";
import { isDone, type Team } from "../team.ts";
import { isCounted, newCell } from "./data.ts";
import { isClosedStore } from "./backups.ts";

export async function putOwnRow(step: Step): Promise<void> {
  const { team, person, store } = step;
  const own = personOf(person, store);
  const fresh = newCell(step);
  if (own === undefined) return;
  const cell = { ...fresh, row: authorsId(own, fresh.row!) };
  const content = utf8(`secret ${team.queue.stepCount}.`);
  const reply = await team.ask(person, `putOwnRow ${cellText(cell)}`, () =>
    writeCell(person, cell, { content }),
  );
  if (isDone(reply) && isCounted(team, person, cell))
    team.dataModel.add({ ...cell, author: person, content, ...reply });
}

/** A writer adds a field to the row of another person, past the check of its own node. */
export async function forgeRow(step: Step): Promise<void> {
  const { team, pick } = step;
  const chances = team.dataModel.items().flatMap((item) =>
    team.people.flatMap((by) => {
      const opened = storeOn(by, item.store);
      const isWriter = opened?.isOpen === true && opened.roster.roleOf(opened.author) === Role.WRITER;
      return isWriter && isForeign(by, item) ? { item, by, state: opened.state } : [];
    }),
  );
  const { item, by, state } = picked(chances, pick) ?? {};
  if (item === undefined || by === undefined || state === undefined) return;
  const cell = { store: item.store, row: item.row, key: newCell(step).key };
  const row = { table: tableOf(cell.row!), id: cell.row!, cells: [{ field: cell.key, value: '"forged"' }] };
  team.forgeries.push({ cell, by });
  await team.ask(by, `forgeRow ${cellText(cell)}`, () =>
    state.parts.commandContext({}).submit(rowsV1.RowsOp.create({ hasRules: true, rows: [row] })),
  );
}

/** A promotion covers the earlier writes of its member too. */
export async function assertRulesHold(team: Team): Promise<void> {
  const isKept = (store: KnownStore): boolean => ![...team.destroyed].some((top) => isWithin(store, top));
  for (const { cell, by } of team.forgeries.filter((each) => isKept(each.cell.store)))
    for (const person of team.people.filter((each) => storeOn(each, cell.store)?.isOpen)) {
      if ((rootOn(team, person)?.replica.roles.highestRole!(by.machine.key) ?? Role.OWNER) >= Role.ADMIN)
        continue;
      const versions = await versionsOf(person, cell).catch((error: unknown) =>
        isClosedStore(error) ? [] : Promise.reject(error),
      );
      if (versions.some(({ value }) => value && equalBytes(value, utf8("forged"))))
        throw new Violation("rule", `${person.name} shows what ${by.name} has forged in ${cellText(cell)}`);
    }
}
