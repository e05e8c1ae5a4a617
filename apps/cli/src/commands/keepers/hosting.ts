/** The commands of a keeper's operator. They use no node, and load their implementation only when they run. */
import type { Flag } from "../../line/flags.ts";
import { LOG_FLAGS } from "../../line/log-flags.ts";
import type { Command } from "../command.ts";

const DATA: Flag = {
  name: "data",
  value: "DIR",
  help: "data directory of the keeper (LATTICE_KEEPER_DATA, or lattice-keeper beside that of a node)",
};

const ENGINES: readonly Flag[] = [
  {
    name: "database",
    value: "URL",
    help: "for several machines: postgres://USER:PASSWORD@HOST/NAME (LATTICE_KEEPER_DATABASE)",
  },
  {
    name: "bucket",
    value: "URL",
    help: "S3 bucket that goes with the database: https://HOST/BUCKET or https://BUCKET.HOST",
  },
  {
    name: "bucket-keys",
    value: "FILE",
    help: "file with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (those variables)",
  },
];
const UNDO_TOKEN_KEY: Flag = {
  name: "undo-token-key",
  value: "ID",
  help: "let the database take back a token.key that was replaced by mistake; its refusal names the ID",
};
const MOVED_JSON = { text: '{"team_count", "problems": [{"team", "text"}]}' };

const ACCOUNT = [{ name: "account" }];
const ACCOUNTS_JSON = {
  text: '{"accounts": [{"account", "team_count", "team_count_max", "bytes", "quota_bytes", "suspended"}]}',
};
const operate = () => import("../../keepers/operate.ts");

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
      {
        name: "trust-proxy",
        value: "ADDRESS",
        help: "IP address or subnet of a proxy that names its clients in X-Forwarded-For",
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
        help: "copy the teams that have changed there every hour, and keep seven generations",
      },
      {
        name: "check-every",
        value: "DURATION",
        help: "how often to read all data to find damage, at least 1d (7d)",
      },
      {
        name: "push-contact",
        value: "URL",
        help: "deliver notices by Web Push, and give its services this mailto: or https: URL (LATTICE_KEEPER_PUSH_CONTACT)",
      },
      {
        name: "push-host",
        value: "HOST[:PORT]",
        help: "push service besides those of Google, Apple, Mozilla and Microsoft",
        repeated: true,
      },
      ...ENGINES,
      {
        name: "peer",
        value: "HOST:PORT",
        help: "private address at which the other processes reach this one (127.0.0.1)",
      },
      UNDO_TOKEN_KEY,
      { name: "metrics", value: "[HOST:]PORT", help: "serve /metrics, /health and /ready (host 127.0.0.1)" },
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
      { name: "quota", value: "SIZE", help: "space for all teams of the customer, such as 500MiB (1GiB)" },
      { name: "teams", value: "COUNT", help: "number of teams that the customer may have (10)" },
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
    summary: "List the teams that this keeper holds, with their customers and sizes",
    flags: [DATA],
    run: async (context, args) => (await import("../../keepers/list-teams.ts")).listTeams(context, args),
  },
  {
    path: ["keeper", "accounts"],
    json: ACCOUNTS_JSON,
    group: "hosting",
    summary: "List the customers of this keeper, with their use and their limits",
    flags: [DATA],
    run: async (context, args) => (await operate()).listAccounts(context, args),
  },
  {
    path: ["keeper", "limit"],
    json: ACCOUNTS_JSON,
    group: "hosting",
    summary: "Change the quota of a customer, or its number of teams",
    positionals: ACCOUNT,
    flags: [
      DATA,
      { name: "quota", value: "SIZE", help: "space for all its teams, such as 20GiB" },
      { name: "teams", value: "COUNT", help: "number of teams that it may have" },
    ],
    run: async (context, args) => (await operate()).setLimits(context, args),
  },
  {
    path: ["keeper", "suspend"],
    json: ACCOUNTS_JSON,
    group: "hosting",
    summary: "Take no more writes and newcomers of a customer; its members can still read",
    positionals: ACCOUNT,
    flags: [DATA],
    run: async (context, args) => (await operate()).suspend(context, args),
  },
  {
    path: ["keeper", "resume"],
    json: ACCOUNTS_JSON,
    group: "hosting",
    summary: "End the suspension of a customer",
    positionals: ACCOUNT,
    flags: [DATA],
    run: async (context, args) => (await operate()).resume(context, args),
  },
  {
    path: ["keeper", "delete"],
    json: { text: '{"deleted": [id]}' },
    group: "hosting",
    summary: "Delete the teams of a customer, also from the backup, and void its tokens",
    positionals: ACCOUNT,
    flags: [
      DATA,
      { name: "team", value: "ID", help: "only this team; the tokens stay valid for others" },
      { name: "yes", help: "confirm it; this cannot be undone" },
    ],
    run: async (context, args) => (await operate()).deleteTeams(context, args),
  },
  {
    path: ["keeper", "revoke"],
    json: { text: '{"account"}' },
    group: "hosting",
    summary: "Void a token, or all present tokens of the customer with this name",
    positionals: [{ name: "token" }],
    flags: [DATA],
    run: async (context, args) => (await operate()).revoke(context, args),
  },
  {
    path: ["keeper", "verify"],
    json: { text: '{"problems": [{"team", "text"}]}' },
    group: "hosting",
    summary: "Read all files of a keeper or of a backup, and name the damaged or missing ones",
    flags: [DATA],
    run: async (context, args) => (await operate()).verify(context, args),
  },
  {
    path: ["keeper", "backup"],
    json: { text: '{"generation", "team_count", "problems": [{"team", "text"}]}' },
    group: "hosting",
    summary: "Back up all teams now, and keep that as a generation",
    flags: [DATA, { name: "new", help: "begin a new backup in that directory, because the old one is lost" }],
    run: async (context, args) => (await operate()).backUp(context, args),
  },
  {
    path: ["keeper", "import"],
    json: MOVED_JSON,
    group: "hosting",
    summary: "Copy a stopped keeper, or a generation of its backup, into a database and a bucket",
    positionals: [{ name: "dir" }],
    flags: [
      DATA,
      ...ENGINES,
      { name: "final", help: "let processes start although this is only a backup, or a team fails" },
      UNDO_TOKEN_KEY,
    ],
    run: async (context, args) => (await import("../../keepers/move-keeper.ts")).moveIn(context, args),
  },
  {
    path: ["keeper", "export"],
    json: MOVED_JSON,
    group: "hosting",
    summary: "Copy a keeper from its database and its bucket into a new directory",
    positionals: [{ name: "dir" }],
    flags: [DATA, ...ENGINES],
    run: async (context, args) => (await import("../../keepers/move-keeper.ts")).moveOut(context, args),
  },
];
