/** The commands that save a whole account in a directory, and bring it back. */
import { PHRASE_FILE_FLAG } from "../../people/phrase-flags.ts";
import type { Command } from "../command.ts";
import { MOVE_FLAGS } from "./account.ts";

export const accountBackupCommands: readonly Command[] = [
  {
    path: ["account", "backup"],
    json: { text: 'one per file, as for "store export"' },
    group: "account",
    summary: "Save your account and all teams, with their files, in a directory",
    positionals: [{ name: "dir" }],
    flags: [
      { name: "force", help: "replace an earlier backup in DIR" },
      { name: "accept-ahead", help: "go on even if unsent writes are dated ahead" },
      {
        name: "accept-incomplete",
        help: "succeed even if a team, child store or file is missing, or the phrase cannot open it",
      },
    ],
    run: async (context, args) =>
      (await import("../../teams/back-up-account.ts")).backUpAccount(context, args),
  },
  {
    path: ["account", "restore"],
    json: { text: 'one per file, as for "store import"' },
    group: "account",
    summary: "Get your account and all teams back from a backup, with the phrase",
    positionals: [{ name: "dir" }],
    flags: [
      PHRASE_FILE_FLAG,
      ...MOVE_FLAGS,
      { name: "yes", help: "with --bring-teams: confirm that both accounts are yours" },
      {
        name: "force",
        help: "accept a team that lacks writes which the account knows; with --bring-teams, also a lost old phrase or lost circles",
      },
    ],
    run: async (context, args) =>
      (await import("../../teams/restore-account.ts")).restoreAccount(context, args),
  },
];
