/** Turns the errors of PostgreSQL, of a pooler before it and of the driver into advice for the operator. */
import { LatticeError, type ErrorCode } from "@lattice/model";
import { CONNECTIONS_MAX } from "../limits.ts";

interface Diagnosis {
  /** Matches the error's code, a space and its message. PostgreSQL's codes are SQLSTATEs. */
  readonly sign: RegExp;
  readonly code: ErrorCode;
  readonly advice: string;
  /** Whether a login may succeed with TLS if it had none, or the other way round. */
  readonly dependsOnTls?: true;
}

export const POOLER_ADVICE = "give its direct URL, or that of a pooler in session mode";

/** The first match counts. PgBouncer has one code, 08P01, for all its errors, so only their words differ. */
// prettier-ignore
const DIAGNOSES: readonly Diagnosis[] = [
  { sign: /^ Unknown authenticationOk/, code: "permission-denied", advice: "let this user log in with a password or a certificate in its pg_hba.conf" },
  { sign: /^ require_auth/, code: "permission-denied", advice: "check that the right server answers, and then its pg_hba.conf or require_auth" },
  { sign: /^CERT_REVOKED|^\w*CRL|parse CRL/, code: "unavailable", advice: "check the server's certificate, and that sslcrl has a current list of each authority in PEM format" },
  { sign: /alert protocol version|unsupported protocol|no protocols available/, code: "unavailable", advice: "check that it supports a version of TLS between ssl_min_protocol_version and ssl_max_protocol_version", dependsOnTls: true },
  { sign: /^ERR_OSSL_.*(DECRYPT|PASSWORD|INTERRUPTED)/, code: "permission-denied", advice: "check sslpassword in its URL" },
  { sign: /^(22023|42704|42601) .*(parameter|command-line|requires a value)/, code: "invalid-argument", advice: "check options in its URL, and PGOPTIONS, PGTZ, PGDATESTYLE and PGGEQO" },
  { sign: /^28000 .*pg_hba\.conf/, code: "permission-denied", advice: "check sslmode in its URL, and that pg_hba.conf admits this user from this machine", dependsOnTls: true },
  { sign: /^28000 .*certificate|alert.*(certificate|unknown ca)|ERR_OSSL_/, code: "permission-denied", advice: "check sslcert and sslkey in its URL, and that each file is in PEM format", dependsOnTls: true },
  { sign: /^(28000|08P01) .*(SSL|TLS|insecure)/, code: "permission-denied", advice: "it demands TLS, so set sslmode=verify-full in its URL", dependsOnTls: true },
  { sign: /^28000 .*not permitted to log in/, code: "permission-denied", advice: "give this role the attribute LOGIN" },
  { sign: /^28|^08P01 .*(authentication failed|no such user)|has no password/, code: "permission-denied", advice: "check the user and the password in its URL" },
  { sign: /^3D|^08P01 no such database/, code: "not-found", advice: "create it, or correct the end of its URL" },
  { sign: /^42501/, code: "permission-denied", advice: "make this user the owner of the database, or of a schema named lattice in a database that it may connect to" },
  { sign: /^25006/, code: "unavailable", advice: "if it is a standby, give the address of the primary; otherwise turn off default_transaction_read_only, which a provider may set when the disk is full" },
  { sign: /^53100/, code: "unavailable", advice: "give it more space" },
  { sign: /^53300/, code: "unavailable", advice: "raise its max_connections, or the connection limit of the role or the database" },
  { sign: /^57P03/, code: "unavailable", advice: "wait until it accepts connections" },
  // A prepared statement is missing, or exists already, so the session is not that of this connection alone.
  { sign: /^(26000|42P05)/, code: "unavailable", advice: POOLER_ADVICE },
  { sign: /^08P01 unsupported startup parameter/, code: "invalid-argument", advice: "remove that parameter from its URL and from PGOPTIONS, or give its direct URL" },
  { sign: /^E[A-Z]+ E[A-Z]+: .*, (open|read)/, code: "unavailable", advice: "check the files that its URL names" },
  { sign: /channel binding/, code: "permission-denied", advice: "store the password with SCRAM, or remove channel_binding from its URL" },
  { sign: /does not support SSL/, code: "unavailable", advice: "turn on its TLS, or check sslmode in its URL", dependsOnTls: true },
  { sign: /SSL|TLS|certificate/, code: "unavailable", advice: "check sslmode and sslrootcert in its URL", dependsOnTls: true },
  { sign: /timeout/i, code: "unavailable", advice: `check that it and its standby run, that no machine is overloaded, and that any pooler has ${CONNECTIONS_MAX + 1} sessions for each process` },
];

const UNKNOWN: Diagnosis = { sign: /^/, code: "unavailable", advice: "check its URL, and that it runs" };

/** `name` is how messages refer to the database. */
export function explain(cause: unknown, name: string): LatticeError {
  const { code: state = "", message } = cause as { code?: string; message: string };
  const { code, advice } = diagnose(cause);
  // If all addresses of a host refuse, the error has an empty message, and only a code such as ECONNREFUSED.
  return new LatticeError(code, `cannot use ${name} (${message.trim() || state}): ${advice}`, {
    cause,
    details: { engine: "database" },
  });
}

export function dependsOnTls(error: unknown): boolean {
  return diagnose(error).dependsOnTls === true;
}

function diagnose(error: unknown): Diagnosis {
  const { code = "", message } = error as { code?: string; message: string };
  return DIAGNOSES.find(({ sign }) => sign.test(`${code} ${message}`)) ?? UNKNOWN;
}
