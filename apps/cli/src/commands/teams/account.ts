/** The commands for the account of this node's person. */
import {
  PHRASE_FILE_FLAG,
  phraseFlags,
  SAVE_PHRASE_FLAG,
  WITHOUT_PHRASE_FLAG,
} from "../../people/phrase-flags.ts";
import { PAGE_FLAG } from "../../people/show-invite.ts";
import type { Command } from "../command.ts";
import { CUT_FLAGS, FORCE_FLAG, KEEP_FLAG } from "../roles.ts";

const load = () => import("../../teams/account-steps.ts");

export const MOVE_FLAGS = [
  { name: "bring-teams", help: "move this device out of another account of yours, with its teams" },
  {
    name: "old-phrase-file",
    value: "FILE",
    help: "with --bring-teams: the phrase of the account that it leaves",
  },
];

export const accountCommands: readonly Command[] = [
  {
    path: ["account", "status"],
    json: "Account",
    group: "account",
    summary: "Show your teams and devices, and whether the phrase would bring everything back",
    run: async (context) => (await load()).showStatus(context),
  },
  {
    path: ["account", "phrase"],
    json: "Account",
    group: "account",
    summary: "Show your recovery phrase, check your copy, and delete it from this device",
    flags: [SAVE_PHRASE_FLAG, ...phraseFlags("only check your copy")],
    run: async (context, args) => (await load()).savePhrase(context, args),
  },
  {
    path: ["account", "new-phrase"],
    json: "Account",
    group: "account",
    summary: "Get a new recovery phrase for all your teams; give the old one to end it",
    flags: [
      SAVE_PHRASE_FLAG,
      ...phraseFlags("end the old phrase, which takes its words"),
      { name: "force", help: "go on even if the old account cannot be synced first" },
    ],
    run: async (context, args) => (await load()).newPhrase(context, args),
  },
  {
    path: ["account", "link"],
    json: "InviteReply",
    group: "account",
    summary: "Print a link that adds another device of yours to all teams, and wait for it",
    flags: [
      SAVE_PHRASE_FLAG,
      PHRASE_FILE_FLAG,
      { name: "qr", help: "show the QR code even without a terminal, on stderr" },
      PAGE_FLAG,
      { name: "no-wait", help: "end at once; the node must go on running" },
    ],
    run: async (context, args) => (await load()).linkDevice(context, args),
  },
  {
    path: ["account", "join"],
    json: "LinkedDevice",
    group: "account",
    summary: 'Make this a device of your account, with the result of "account link"',
    positionals: [{ name: "link" }],
    flags: [
      { name: "yes", help: "confirm that you have made the link yourself" },
      ...MOVE_FLAGS,
      PHRASE_FILE_FLAG,
      {
        name: "force",
        help: "with --bring-teams: go on without the old phrase, a sync of the old account, or your circles",
      },
    ],
    secret: true,
    run: async (context, args) => (await load()).joinAccount(context, args),
  },
  {
    path: ["account", "recover"],
    json: "RecoverAccountReply",
    group: "account",
    summary: "Get all teams back with the phrase, from a keeper or another device",
    positionals: [{ name: "keeper", optional: true }],
    flags: [
      PHRASE_FILE_FLAG,
      ...MOVE_FLAGS,
      { name: "yes", help: "with --bring-teams: confirm that both accounts are yours" },
      {
        name: "force",
        help: "accept a keeper that lacks writes which the account knows; with --bring-teams, also a lost old phrase or lost circles",
      },
    ],
    secret: true,
    run: async (context, args) => (await load()).recover(context, args),
  },
  {
    path: ["account", "remove-device"],
    json: "RemoveFromAccountReply",
    group: "account",
    summary: "Remove a device from the account and all teams",
    positionals: [{ name: "device", completes: "device" }],
    flags: [
      KEEP_FLAG,
      ...CUT_FLAGS.filter(({ name }) =>
        ["dry-run", "since", "keep-admitted", "yes", "phrase", "phrase-file"].includes(name),
      ),
      {
        ...WITHOUT_PHRASE_FLAG,
        help: "the phrase is lost: also remove a newer one that the device has made",
      },
      FORCE_FLAG,
    ],
    run: async (context, args) => (await import("../../teams/remove-device.ts")).removeDevice(context, args),
  },
  {
    path: ["account", "save"],
    json: "Account",
    group: "account",
    summary: "Add the stores of this node to your account, so that a recovery needs no links",
    flags: [
      { name: "name", value: "NAME", help: "your name, as the members of your teams see it" },
      SAVE_PHRASE_FLAG,
      ...phraseFlags("use the phrase that you already have"),
      {
        name: "force",
        help: "add a new phrase to stores that have another, or go on while a keeper is unreachable",
      },
      { name: "keeper", value: "TOKEN", help: "give the account itself to this keeper" },
    ],
    secret: true,
    run: async (context, args) => (await load()).save(context, args),
  },
  {
    path: ["account", "rename"],
    json: "Person",
    group: "account",
    summary: "Set your name in all your teams",
    positionals: [{ name: "name" }],
    async run({ client, output, signal }, args) {
      const person = await (await client()).node.renamePerson({ name: args.text("name") }, { signal });
      output.show("Person", person, () => []);
    },
  },
  {
    path: ["account", "delete"],
    json: "PartingReply",
    group: "account",
    summary: "Leave all teams, and destroy those without other people and the account",
    flags: [
      { name: "yes", help: "confirm it; this cannot be undone" },
      PHRASE_FILE_FLAG,
      WITHOUT_PHRASE_FLAG,
      {
        name: "force",
        help: "go on even if a team is unreachable, or only one of your devices may hold something",
      },
    ],
    run: async (context, args) => (await load()).deleteAccount(context, args),
  },
];
