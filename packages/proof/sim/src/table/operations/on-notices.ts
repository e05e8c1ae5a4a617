/** The operations on notices. The keepers of a town have push turned off. */
import { inProcessClient, nodeHandlers } from "@lattice/api";
import { membersOf, type Device } from "../../year/model.ts";
import { isOut } from "../cell.ts";
import { noteUnreal, sync, type Scene } from "../scene.ts";
import type { Operations } from "./operation.ts";

/** The true answer for each situation in which the device knows its team's keeper. */
const PUSH_STATES: Readonly<Record<string, string>> = {
  up: "keeper-off",
  down: "unreachable",
  none: "no-keeper",
};

export const ON_NOTICES: Operations = {
  notify: {
    needs: "writer",
    async run(scene, attempt) {
      const { town, club, person, other } = scene;
      const title = town.nextSecret("notice");
      const done = await attempt((edge) => edge.notify(club.id, { to: other.name, title }));
      // A device may not have heard that its person can no longer write.
      const dueCount = done !== undefined && membersOf(club, "writer").includes(person) ? 1 : 0;
      return async () => {
        for (const device of town.devices.filter(({ human }) => club.roles.has(human))) {
          const count = (await titlesHeardBy(scene, device)).filter((each) => each === title).length;
          if (count !== (device.human === other ? dueCount : 0))
            noteUnreal(scene, device, count === 0 ? "a notice is missing" : "a notice is heard wrongly");
        }
      };
    },
  },
  askForPush: {
    needs: "reader",
    appliesTo: (cell) => !isOut(cell) && cell.keeper in PUSH_STATES,
    async run({ town, cell, club, device }, attempt) {
      const done = await attempt((edge) => edge.askForPush(club.id));
      if (done === undefined || done.result === PUSH_STATES[cell.keeper]) return;
      const cause = `the keeper is ${cell.keeper}, but push is ${done.result}`;
      town.noteBreach({ law: 3, operation: cell.operation, cause, text: `on ${device.name}`, device });
    },
  },
};

/** All that have arrived on the device. */
async function titlesHeardBy(scene: Scene, { host }: Device): Promise<string[]> {
  const { store } = inProcessClient(
    nodeHandlers(host.machine.node!, { dataDirectory: "", version: "", pid: 0 }),
  );
  const over = new AbortController();
  const { signal } = over;
  const titles: string[] = [];
  const listen = async (): Promise<void> => {
    try {
      for await (const { title } of store.watchNotices({ store: scene.club.id, sinceMs: 1n }, { signal }))
        titles.push(title);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  };
  await Promise.all([listen(), sync(scene).then(() => over.abort())]);
  return titles;
}
