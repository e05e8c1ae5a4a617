/**
 * The parameters and variables of libpq 18, the library of `psql`, with the values that a keeper can obey. All other
 * values and names are refused. No message repeats a value, because a password may have slipped into any of them.
 */
import { isIP } from "node:net";
import { didYouMean, LatticeError, nearest } from "@lattice/model";
import { splitPostgresUrl } from "./postgres-url-parts.ts";

interface Rule {
  readonly accepts: (value: string) => boolean;
  /** What to do about any other value. */
  readonly advice: string;
}

const TEXT: Rule = { accepts: () => true, advice: "" };
const FILE = matching(/^.*$/, "give the path of a file, not its content");
const SECONDS = matching(/^(\d{1,4}|)$/, "give a number of seconds below 10000");
const TLS_VERSION = matching(/^TLSv1(\.[1-3])?$/i, "use TLSv1.2 or TLSv1.3");
const KERBEROS = unsupported("log in with a password or a certificate instead of Kerberos");
const OAUTH = unsupported("log in with a password or a certificate instead of OAuth");
const SCRAM_KEY = unsupported("give the password instead");
const TCP_TIMER = unsupported("remove it, because the keeper has its own timeouts");

/** The ways to log in that `require_auth` can name. */
export const LOGIN_METHODS = ["password", "md5", "gss", "sspi", "scram-sha-256", "oauth", "none"] as const;
const METHOD = `(${LOGIN_METHODS.join("|")})`;

/** Each parameter has a rule, and may have a variable that applies if the URL lacks it. */
// prettier-ignore
const PARAMETERS = {
  host: [matching(/^([/@][^,]*|[^,\s/@]*)$/, "give one host, whose address follows the primary, or the absolute path of a socket's directory"), "PGHOST"],
  hostaddr: [{ accepts: (value) => value === "" || isIP(value) !== 0, advice: "give one IP address" }, "PGHOSTADDR"],
  port: [{ accepts: (value) => /^(0*[1-9]\d*|)$/.test(value) && Number(value) < 65_536, advice: "give one number from 1 to 65535" }, "PGPORT"],
  dbname: [TEXT, "PGDATABASE"],
  user: [TEXT, "PGUSER"],
  password: [TEXT, "PGPASSWORD"],
  passfile: [TEXT, "PGPASSFILE"],
  service: [unsupported("put the settings of that service into the URL"), "PGSERVICE"],
  require_auth: [matching(new RegExp(`^(${METHOD}(,${METHOD})*|!${METHOD}(,!${METHOD})*)$`), `list some of ${LOGIN_METHODS.join(", ")}, or forbid each listed one with !`), "PGREQUIREAUTH"],
  channel_binding: [oneOf("disable", "prefer", "require"), "PGCHANNELBINDING"],
  requirepeer: [unsupported("put the socket into a directory that only the server's user can write to"), "PGREQUIREPEER"],

  sslmode: [oneOf("disable", "allow", "prefer", "require", "verify-ca", "verify-full", "no-verify"), "PGSSLMODE"],
  sslnegotiation: [oneOf("postgres", "direct"), "PGSSLNEGOTIATION"],
  sslrootcert: [FILE, "PGSSLROOTCERT"],
  sslcrl: [FILE, "PGSSLCRL"],
  sslcrldir: [unsupported("join its lists in one file, and give that as sslcrl"), "PGSSLCRLDIR"],
  sslcert: [FILE, "PGSSLCERT"],
  sslkey: [FILE, "PGSSLKEY"],
  sslpassword: [TEXT],
  sslcertmode: [oneOf("allow", "disable"), "PGSSLCERTMODE"],
  ssl_min_protocol_version: [TLS_VERSION, "PGSSLMINPROTOCOLVERSION"],
  ssl_max_protocol_version: [TLS_VERSION, "PGSSLMAXPROTOCOLVERSION"],
  sslsni: [oneOf("1"), "PGSSLSNI"],
  sslcompression: [oneOf("0"), "PGSSLCOMPRESSION"],
  sslkeylogfile: [unsupported("remove it")],
  requiressl: [unsupported("use sslmode instead"), "PGREQUIRESSL"],
  // Providers print these two, and the mode no-verify, for programs that run on Node.
  ssl: [oneOf("true", "1", "false", "0", "no-verify")],
  uselibpqcompat: [oneOf("true", "false")],

  // Without a ticket of Kerberos, `prefer` means no encryption of that kind.
  gssencmode: [oneOf("disable", "prefer"), "PGGSSENCMODE"],
  gssdelegation: [oneOf("0"), "PGGSSDELEGATION"],
  krbsrvname: [KERBEROS, "PGKRBSRVNAME"],
  gsslib: [KERBEROS, "PGGSSLIB"],
  oauth_issuer: [OAUTH],
  oauth_client_id: [OAUTH],
  oauth_client_secret: [OAUTH],
  oauth_scope: [OAUTH],
  scram_client_key: [SCRAM_KEY],
  scram_server_key: [SCRAM_KEY],

  connect_timeout: [SECONDS, "PGCONNECT_TIMEOUT"],
  keepalives: [oneOf("0", "1")],
  keepalives_idle: [SECONDS],
  keepalives_interval: [TCP_TIMER],
  keepalives_count: [TCP_TIMER],
  tcp_user_timeout: [TCP_TIMER],
  target_session_attrs: [oneOf("any", "read-write", "primary"), "PGTARGETSESSIONATTRS"],
  load_balance_hosts: [oneOf("disable"), "PGLOADBALANCEHOSTS"],
  min_protocol_version: [oneOf("3.0"), "PGMINPROTOCOLVERSION"],
  max_protocol_version: [oneOf("3.0", "3.2", "latest"), "PGMAXPROTOCOLVERSION"],
  // Only the driver reads this variable.
  replication: [oneOf("0", "false", "off", "no"), "PGREPLICATION"],
  client_encoding: [matching(/^(utf-?8|unicode|auto|)$/i, "use UTF8"), "PGCLIENTENCODING"],
  options: [{ accepts: (value) => !/synchronous[-_]commit=(?!on\b)|lock[-_]timeout=/i.test(value), advice: "remove synchronous_commit and lock_timeout, which the keeper sets itself" }, "PGOPTIONS"],
  application_name: [TEXT, "PGAPPNAME"],
  fallback_application_name: [TEXT],
} as const satisfies Record<string, readonly [Rule, string?]>;

type Name = keyof typeof PARAMETERS;
/** No value is empty. */
export type Parameters = Readonly<Partial<Record<Name, string>>>;

const NAMES = Object.keys(PARAMETERS) as Name[];
const VARIABLES: readonly string[] = NAMES.flatMap((name) => PARAMETERS[name][1] ?? []);
const SECURITY_VARIABLES = VARIABLES.filter((name) => /^PG(SSL|REQUIRE|CHANNEL|GSSENC)/.test(name));

/** `all` has the parameters of the URL, and those of the variables that it does not override. */
export function readParameters(url: string, env: NodeJS.ProcessEnv): { ofUrl: Parameters; all: Parameters } {
  const ofUrl = parametersOfUrl(url);
  const all = { ...ofUrl };
  for (const name of NAMES) {
    const [rule, variable] = PARAMETERS[name];
    // An empty variable counts as none, so that a compose file can always pass it on.
    const value = variable === undefined ? undefined : env[variable];
    if (!value || name in ofUrl) continue;
    if (!rule.accepts(value))
      throw invalid(`the keeper cannot obey the variable ${variable}: ${rule.advice}`);
    all[name] = value;
  }
  for (const [variable, value] of Object.entries(env)) if (value) assertNoTypo(variable);
  return { ofUrl, all };
}

function parametersOfUrl(url: string): Partial<Record<Name, string>> {
  const entries = [...new Map(splitPostgresUrl(url))];
  for (const [name, value] of entries) {
    if (!Object.hasOwn(PARAMETERS, name)) throw unknownParameter(name, url);
    const [rule] = PARAMETERS[name as Name];
    if (!rule.accepts(value))
      throw invalid(`the database's URL has an invalid ${name} for a keeper: ${rule.advice}`);
  }
  return Object.fromEntries(entries.filter(([, value]) => value !== ""));
}

function unknownParameter(name: string, url: string): LatticeError {
  // A password with an unescaped ? or & continues as parameters.
  const mayBeSecret = /\?.*(@|password=)/.test(url) || !/^\w{1,40}$/.test(name);
  const which = mayBeSecret ? "" : ` "${name}"`;
  const advice = mayBeSecret ? "remove it, or write %3F for ? and %26 for & in a password" : "remove it";
  return invalid(
    `the database's URL has an unknown parameter${which}${didYouMean(name, NAMES) || `: ${advice}`}`,
  );
}

/**
 * Other programs own many names that begin with PG, such as PGDATA, PG_VERSION and those that Kubernetes makes for a
 * service named pgbouncer. So an unknown variable is refused only if it looks like a setting about security.
 */
function assertNoTypo(variable: string): void {
  if (!/^PG[^_]/.test(variable) || VARIABLES.includes(variable)) return;
  if (!variable.startsWith("PGSSL") && nearest(variable, SECURITY_VARIABLES) === undefined) return;
  throw invalid(`unknown variable ${variable}${didYouMean(variable, SECURITY_VARIABLES) || ": unset it"}`);
}

function oneOf(...values: string[]): Rule {
  const advice = values.length === 1 ? `remove it, or use ${values[0]}` : `use one of ${values.join(", ")}`;
  return { accepts: (value) => values.includes(value), advice };
}

function matching(pattern: RegExp, advice: string): Rule {
  return { accepts: (value) => pattern.test(value), advice };
}

function unsupported(advice: string): Rule {
  return { accepts: (value) => value === "", advice };
}

export function invalid(text: string): LatticeError {
  return new LatticeError("invalid-argument", text);
}
