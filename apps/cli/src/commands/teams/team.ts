/** The commands for teams. Each acts for all devices of this node's account. */
import { PHRASE_FILE_FLAG, WITHOUT_PHRASE_FLAG } from "../../people/phrase-flags.ts";
import type { Command, Positional } from "../command.ts";
import { WINDOW_FLAG } from "../pruning.ts";

const load = () => import("../../teams/team-steps.ts");

const TEAM: readonly Positional[] = [{ name: "team", completes: "store" }];
const KEEPER = { name: "keeper", value: "TOKEN", help: "from a keeper's operator; - reads standard input" };
const YES = { name: "yes", help: "confirm it; this cannot be undone" };

export const teamCommands: readonly Command[] = [
  {
    path: ["team", "create"],
    json: "Store",
    group: "team",
    summary: "Create a team: encrypted, with 30 days of history, and covered by your phrase",
    positionals: [{ name: "name" }],
    flags: [
      KEEPER,
      {
        name: "type",
        value: "TYPE",
        help: "type of its data, such as rows (see: node types)",
        completes: "type",
      },
      WINDOW_FLAG,
    ],
    secret: true,
    run: async (context, args) => (await load()).createTeam(context, args),
  },
  {
    path: ["team", "join"],
    json: "Store",
    group: "team",
    summary: 'Join a team with an invite from "peer invite", for all your devices',
    positionals: [{ name: "invite" }],
    flags: [PHRASE_FILE_FLAG],
    secret: true,
    run: async (context, args) => (await load()).joinTeam(context, args),
  },
  {
    path: ["team", "list"],
    json: "Account",
    group: "team",
    summary: "List your teams, also those that are missing from this device",
    run: async (context) => (await load()).listTeams(context),
  },
  {
    path: ["team", "copy"],
    json: "Store",
    group: "team",
    summary: "Copy the current data of a team into a new team that you own",
    positionals: [...TEAM, { name: "name" }],
    flags: [KEEPER, { name: "accept-incomplete", help: "copy even if this device may lack writes or files" }],
    secret: true,
    run: async (context, args) => (await load()).copyTeam(context, args),
  },
  {
    path: ["team", "leave"],
    json: "PartingReply",
    group: "team",
    summary: "Leave a team with all your devices",
    positionals: TEAM,
    flags: [
      YES,
      PHRASE_FILE_FLAG,
      WITHOUT_PHRASE_FLAG,
      { name: "force", help: "do not fetch what only your other devices hold" },
    ],
    run: async (context, args) => (await load()).leaveTeam(context, args),
  },
  {
    path: ["team", "destroy"],
    json: "PartingReply",
    group: "team",
    summary: "End a team for all its members",
    positionals: TEAM,
    flags: [YES],
    run: async (context, args) => (await load()).destroyTeam(context, args),
  },
];
