/** The commands of a keeper's operator. They use no node, and load their implementation only when they run. */
import type { Flag } from "../../line/flags.ts";
import { LOG_FLAGS } from "../../line/log-flags.ts";
import type { Command } from "../command.ts";

const DATA: Flag = {
  name: "data",
  value: "DIR",
  help: "data directory of the keeper (LATTICE_KEEPER_DATA, or lattice-keeper beside that of a node)",
};

export const hostingCommands: readonly Command[] = [
  {
    path: ["keeper", "start"],
    json: { text: '{"keeper", "data", "addresses", "address", "metrics"}, once it serves' },
    group: "hosting",
    summary: 'Run a keeper until SIGINT or SIGTERM; "lattice keeper" does the same',
    flags: [
      DATA,
      {
        name: "listen",
        value: "HOST[:PORT]",
        help: "address for nodes (all interfaces, port 7420)",
        repeated: true,
      },
      {
        name: "announce",
        value: "HOST[:PORT]",
        help: "outside address, or the wss:// URL of a reverse proxy",
        repeated: true,
      },
      { name: "browser-port", value: "PORT", help: "pages connect on this port and the next one (7421)" },
      { name: "no-browsers", help: "do not let pages connect" },
      { name: "allow", value: "KEY", help: "public key of a node that needs no token", repeated: true },
      { name: "quota", value: "SIZE", help: "space for each allowed node, such as 500MiB (1GiB)" },
      { name: "teams", value: "COUNT", help: "number of teams for each allowed node (10)" },
      {
        name: "backup",
        value: "DIR",
        help: "copy the keys there, and every hour the teams that have changed",
      },
      { name: "metrics", value: "[HOST:]PORT", help: "serve /metrics and /health (host 127.0.0.1)" },
      { name: "no-relay", help: "do not relay between members" },
      { name: "relay-quota", value: "MIB", help: "relay this much per member and day (1024)" },
      ...LOG_FLAGS,
    ],
    endsItself: true,
    run: async (context, args) => (await import("../../keepers/run-keeper.ts")).runKeeper(context, args),
  },
  {
    path: ["keeper", "token"],
    json: { text: '{"account", "token"}' },
    group: "hosting",
    summary: "Print a token with which admins add this keeper to their stores",
    positionals: [{ name: "account" }],
    flags: [
      DATA,
      { name: "quota", value: "SIZE", help: "space for all teams of the account, such as 500MiB (1GiB)" },
      { name: "teams", value: "COUNT", help: "number of teams that the account may have (10)" },
      { name: "expires", value: "SPAN", help: "how long the token can add teams, such as 12h or 1y (30d)" },
    ],
    run: async (context, args) => (await import("../../keepers/print-token.ts")).printToken(context, args),
  },
  {
    path: ["keeper", "teams"],
    json: {
      text: '{"teams": [{"id", "account", "store_count", "bytes", "active_ms", "open", "released_ms"}]}',
    },
    group: "hosting",
    summary: "List the teams that this keeper holds, with their accounts and sizes",
    flags: [DATA],
    run: async (context, args) => (await import("../../keepers/list-teams.ts")).listTeams(context, args),
  },
];
