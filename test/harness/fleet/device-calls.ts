/** What a person does with an app. It runs in pages and in Node, on today's packages and on those of the previous release. */
import type * as Sdk from "../../../packages/sdk/app/src/index.ts";

/** The SHA-256 of each row's file, by the row's title. It is empty for a row without one. */
export type Rows = Record<string, string>;

export interface DeviceCalls {
  /** Resolves with the id of the team. */
  create(token: string): Promise<string>;
  join(invite: string): Promise<void>;
  /** Writes a private row too. Resolves with the phrase when the keeper has the account. */
  saveAccount(name: string): Promise<string>;
  /** Resolves when the keeper has confirmed the row. */
  write(title: string, fileBytes?: number): Promise<Rows>;
  /** The milliseconds until a small write is confirmed. */
  timeWrite(): Promise<number>;
  invite(): Promise<string>;
  /** Resolves when the keeper has confirmed the removal. */
  remove(name: string): Promise<void>;
  tablesId(): string;
  titles(): Promise<string[]>;
  /** Resolves with the problems. */
  recover(phrase: string, keeper: string): Promise<string[]>;
  privateTitles(): Promise<string[]>;
  readTeam(): Promise<{ readonly rows: Rows; readonly members: string[] }>;
  status(): Promise<unknown>;
}

const text = {
  "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value: String(value) }) },
} as const;

export function deviceCalls(
  sdk: Pick<typeof Sdk, "defineApp" | "file" | "table">,
  place: Omit<Sdk.OpenOptions, "signal"> = {},
): DeviceCalls {
  const tables = { notes: sdk.table({ title: text, scan: sdk.file() }) };
  const app = sdk.defineApp({ tables, account: { tables } }).on(place);
  let team: Awaited<ReturnType<typeof app.join>>;
  // `confirmed` alone would accept the receipt of another member.
  const kept = async (): Promise<void> => {
    await team.confirmed();
    await poll(async () => (await team.store.keepers())[0]!.hasEverything);
  };
  return {
    create: async (token) => (team = await app.create({ name: "team", token })).id,
    join: async (invite) => void (team = await app.join(invite)),
    async saveAccount(name) {
      const phrase = (await app.account.showPhrase())!;
      await app.account.confirmPhrase(phrase);
      await app.account.rename(name);
      const own = (await app.account.open())!;
      await own.tables.notes.insert({ title: name });
      await own.confirmed();
      await poll(() => app.account.isSaved.ready());
      return phrase;
    },
    async write(title, fileBytes = 0) {
      const content = fileBytes === 0 ? undefined : randomBlob(fileBytes);
      const rows = { [title]: await hashOf(content) };
      await team.tables.notes.insert({ title, ...(content && { scan: await team.upload(content) }) });
      await kept();
      return rows;
    },
    async timeWrite() {
      const startMs = performance.now();
      await team.tables.notes.insert({ title: "timed" });
      await team.confirmed();
      return performance.now() - startMs;
    },
    invite: async () => (await team.invite()).split("#").at(-1)!,
    async remove(name) {
      const find = async () => (await team.members.ready()).find((each) => each.name === name);
      await team.synced();
      // An earlier try may have removed the person.
      const member = await find();
      if (member !== undefined) await team.remove(member);
      await poll(async () => (await find()) === undefined);
      await kept();
    },
    tablesId: () => team.tablesStore.id,
    titles: async () => (await team.tables.notes.list()).map(({ title }) => String(title)),
    recover: async (phrase, keeper) => (await app.recover({ phrase, keeper })).map((problem) => problem.text),
    async privateTitles() {
      const own = (await app.account.open())!;
      await own.synced();
      return (await own.tables.notes.list()).map(({ title }) => String(title));
    },
    async readTeam() {
      team = (await app.resume())!;
      await team.synced();
      const rows: Rows = {};
      for (const { title, scan } of await team.tables.notes.list())
        rows[String(title)] = await hashOf(await scan?.blob());
      return { rows, members: (await team.members.ready()).map(({ name }) => name).toSorted() };
    },
    status: async () => [
      await team.status.ready(),
      await team.store.keepers(),
      await app.account.status.ready(),
    ],
  };
}

/** The caller has the deadline. */
async function poll(isDone: () => Promise<boolean>): Promise<void> {
  while (!(await isDone())) await new Promise((resolve) => setTimeout(resolve, 200));
}

function randomBlob(size: number): Blob {
  const bytes = new Uint8Array(size);
  for (let at = 0; at < size; at += 65_536) crypto.getRandomValues(bytes.subarray(at, at + 65_536));
  return new Blob([bytes]);
}

async function hashOf(content: Blob | undefined): Promise<string> {
  if (content === undefined) return "";
  return btoa(
    String.fromCodePoint(
      ...new Uint8Array(await crypto.subtle.digest("SHA-256", await content.arrayBuffer())),
    ),
  );
}
