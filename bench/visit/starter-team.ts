import { defineApp, table } from "@lattice/app";
import { folderDevice } from "@lattice/runtime";
import * as v from "valibot";

const ROW_COUNT = 200;

/** Finds a row in the starter's page. */
export const ROW = '[aria-label="Title"]';

/** Leaves a team with the starter's tasks on a keeper. Returns an invite. */
export async function inviteToTasks(folder: string, token: string): Promise<string> {
  const tasks = table({ title: v.string(), isDone: v.boolean() });
  const device = folderDevice(folder, { listen: [], discovery: false, portMapping: false });
  const team = await defineApp({ tables: { tasks }, window: "30d" }).create({ name: "Flat", token, device });
  try {
    const titles = Array.from({ length: ROW_COUNT }, (_, at) => `Task ${at}`);
    await Promise.all(titles.map((title) => team.tables.tasks.insert({ title, isDone: false })));
    await team.confirmed();
    return await team.invite();
  } finally {
    await team.close();
  }
}
