/**
 * Holds a login to `require_auth` and `channel_binding=require`. The driver would send the password in any way that the
 * server asks for, and would accept a server that asks for none.
 */
import type { Duplex } from "node:stream";
import type pg from "pg";
import type { LOGIN_METHODS, Parameters } from "./postgres-parameters.ts";

type Method = (typeof LOGIN_METHODS)[number];

/** `connect` must add the driver's listeners, so that those of this function run before them. */
export async function guardLogin(
  connection: pg.Connection,
  { parameters, usesTls }: { parameters: Parameters; usesTls: boolean },
  connect: () => Promise<unknown>,
): Promise<void> {
  let hasProof = false;
  const check = (method: Method, isBound = false): void => {
    const refusal = refusalOf(parameters, method, isBound);
    if (refusal !== undefined) connection.stream.destroy(refusal);
    // SCRAM counts only when the server has proved that it knows the password too.
    hasProof = refusal === undefined && method !== "scram-sha-256";
  };
  connection.on("authenticationCleartextPassword", () => check("password"));
  connection.on("authenticationMD5Password", () => check("md5"));
  connection.on("authenticationSASL", ({ mechanisms }: { mechanisms: string[] }) =>
    check("scram-sha-256", mechanisms.includes("SCRAM-SHA-256-PLUS")),
  );
  connection.on("authenticationSASLFinal", () => (hasProof = true));
  // The driver begins to read a plain connection before "connect", and an encrypted one before "sslconnect".
  connection.once(usesTls ? "sslconnect" : "connect", () => catchReadErrors(connection.stream));

  await connect();
  const refusal = hasProof ? undefined : refusalOf(parameters, "none", false);
  if (refusal !== undefined) throw refusal;
}

/** The driver throws at a login method that it does not know, such as Kerberos. That would end the process. */
function catchReadErrors(stream: Duplex): void {
  const [read] = stream.listeners("data") as [(bytes: Buffer) => void];
  stream.off("data", read).on("data", (bytes: Buffer) => {
    try {
      read(bytes);
    } catch (error) {
      stream.destroy(error as Error);
    }
  });
}

function refusalOf(
  { require_auth, channel_binding }: Parameters,
  method: Method,
  isBound: boolean,
): Error | undefined {
  if (channel_binding === "require" && !isBound) return new Error("it offers no channel binding");
  if (require_auth === undefined) return undefined;
  const listed = require_auth.split(",");
  const isAllowed = require_auth.startsWith("!") ? !listed.includes(`!${method}`) : listed.includes(method);
  return isAllowed ? undefined : new Error(`require_auth forbids its login method "${method}"`);
}
