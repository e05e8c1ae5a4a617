/** The commands with which admins choose the keepers of an encrypted store. */
import { UsageError } from "../../errors.ts";
import { emptyInput } from "../../fields/bytes.ts";
import { SECRET_BYTES_MAX } from "../../files/read-bounded.ts";
import { readInput } from "../../files/read-input.ts";
import type { Context } from "../../line/context.ts";
import { storeKey } from "../../session/store-key.ts";
import type { Command, CommandArguments } from "../command.ts";

export const keeperCommands: readonly Command[] = [
  {
    path: ["keeper", "add"],
    json: "AddKeeperReply",
    group: "keeper",
    summary: "Let a keeper hold the encrypted store; ADDRESS can be its token",
    positionals: [{ name: "address", optional: true }],
    flags: [{ name: "token", value: "TOKEN", help: "from the keeper's operator; - reads standard input" }],
    secret: true,
    run: addKeeper,
  },
  {
    path: ["keeper", "list"],
    json: "ListKeepersReply",
    group: "keeper",
    summary: "List the keepers of the store, with what they lack and their quotas",
    async run(context) {
      const { output, signal } = context;
      const request = { store: storeKey(await context.store()) };
      const client = await context.client();
      const reply = await client.store.listKeepers(request, { signal });
      const { keeperLines } = await import("../../keepers/keeper-lines.ts");
      output.show("ListKeepersReply", reply, () => keeperLines(reply.keepers, output));
      if (reply.keepers.length === 0) output.note("the store has no keepers");
    },
  },
  {
    path: ["keeper", "remove"],
    json: "RemoveKeeperReply",
    group: "keeper",
    summary: "Fetch what only a keeper holds, and remove it; the start of its key is enough",
    positionals: [{ name: "key", completes: "keeper" }],
    flags: [
      { name: "force", help: "remove it even if members know no other keeper, or data may exist only there" },
    ],
    async run(context, args) {
      const { output, signal } = context;
      const request = {
        store: storeKey(await context.store()),
        keeper: args.text("key"),
        force: args.has("force"),
      };
      const client = await context.client();
      const reply = await client.store.removeKeeper(request, { signal });
      output.show("RemoveKeeperReply", reply, () => [`removed ${reply.name}`]);
      for (const line of reply.warnings) output.warn(line);
      if (reply.told) output.note("it deletes its copy in 30 days");
      else if (reply.warnings.length === 0)
        output.warn("the keeper was not told: ask its operator to delete its copy");
    },
  },
];

async function addKeeper(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const given = [args.maybeText("address") ?? "", args.value("token") ?? ""];
  if (given.every((word) => word === ""))
    throw new UsageError(
      "give the token from the keeper's operator, or the address of a keeper that allows this node",
    );
  const input = given.includes("-") ? await readToken(context) : "";
  const [address = "", token = ""] = given.map((word) => (word === "-" ? input : word));
  const request = { store: storeKey(await context.store()), address, token };
  context.progress("asking the keeper");
  const reply = await (await context.client()).store.addKeeper(request, { signal });
  output.show("AddKeeperReply", reply, () => [`added ${reply.name}`]);
  for (const line of reply.warnings) output.warn(line);
}

export async function readToken(context: Context): Promise<string> {
  const input = await readInput(context, SECRET_BYTES_MAX);
  if (input === undefined) throw new UsageError('"-" works only for a single command: give the token itself');
  const token = new TextDecoder().decode(input).trim();
  if (token === "") throw emptyInput("standard input", "token");
  return token;
}
