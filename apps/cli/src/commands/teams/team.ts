/** The commands for teams. Each acts for all devices of this node's account. */
import { phraseFlags, WITHOUT_PHRASE_FLAG } from "../../people/phrase-flags.ts";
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
    summary: 'Join a team with an invite from "peer invite", or return to it with a link from "peer link"',
    positionals: [{ name: "invite" }],
    flags: [
      ...phraseFlags("with a link: make this a device of the member with this recovery phrase"),
      {
        name: "force",
        help: "with a link and a phrase: accept a member or keeper that lacks writes which the link knows",
      },
    ],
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
    summary: "Leave a team with all your devices, or only with this one; copies stay for 30 days",
    positionals: [{ name: "team", optional: true, completes: "store" }],
    flags: [
      YES,
      {
        name: "this-device",
        help: "take only this device out; you stay in with your others and your phrase",
      },
      ...phraseFlags("act with your recovery phrase, which outranks your devices"),
      WITHOUT_PHRASE_FLAG,
      {
        name: "force",
        help: "do not fetch what only your other devices hold, and give up rows that only you can open",
      },
    ],
    run: async (context, args) => (await import("../../teams/leave-team.ts")).leaveTeam(context, args),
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
