/**
 * Decides whether and how a connection to PostgreSQL uses TLS. The parameters mean what they mean to `psql`.
 *
 * The differences from `psql` are all stricter. No file comes from the home directory, and a named file must exist.
 * Without `sslmode`, a certificate means `verify-full`. A setting that `psql` would skip in silence is refused.
 */
import { readFileSync } from "node:fs";
import tls, { type ConnectionOptions, type SecureVersion } from "node:tls";
import { invalid, type Parameters } from "./postgres-parameters.ts";

/** Says whether the first attempt to log in uses TLS, and whether the second does. All other modes use only TLS. */
const ATTEMPTS_BY_MODE: ReadonlyMap<string, readonly boolean[]> = new Map([
  ["disable", [false]],
  ["allow", [false, true]],
  ["prefer", [true, false]],
]);

const REVOCATION_LIST = /-----BEGIN X509 CRL-----[^]*?-----END X509 CRL-----/g;

interface TlsSettings {
  readonly ofUrl: Parameters;
  readonly all: Parameters;
  /** How messages refer to the database. */
  readonly name: string;
  readonly isSocket: boolean;
}

export class PostgresTls {
  /** Whether each attempt to log in uses TLS. */
  readonly attempts: readonly boolean[];
  readonly #parameters: Parameters;
  readonly #name: string;
  /** Undefined if the operator has not chosen one. */
  readonly #mode: string | undefined;

  /** Throws if the parameters contradict each other. It reads no file yet. */
  constructor({ ofUrl, all, name, isSocket }: TlsSettings) {
    this.#parameters = all;
    this.#name = name;
    const mode = ofUrl.sslmode ?? impliedMode(ofUrl) ?? all.sslmode ?? impliedMode(all);
    if (isSocket && mode !== undefined && !ATTEMPTS_BY_MODE.has(mode))
      throw invalid(`a Unix socket has no TLS: set sslmode=disable for ${name}, or give a host`);
    this.#mode = isSocket ? "disable" : mode;
    this.attempts = this.#attempts();
    if (this.#mode !== "disable") this.#assertChecksFit();
  }

  /** Returns a warning if the mode sounds safe, but lets another machine pose as the database. */
  warnings(): string[] {
    const mode = this.#mode;
    // With `uselibpqcompat`, the operator has asked for this meaning.
    const isDeliberate =
      mode === "disable" || mode === "no-verify" || this.#parameters.uselibpqcompat === "true";
    if (mode === undefined || isDeliberate || this.#checksName()) return [];
    return [
      `sslmode=${mode} does not check who answers as ${this.#name}: use sslmode=verify-full, with sslrootcert=FILE for a private authority`,
    ];
  }

  /** Reads the files again at each call, so that a renewed certificate needs no restart. */
  options(): ConnectionOptions {
    const { sslrootcert, sslcrl, sslcert, sslkey, sslpassword, sslcertmode } = this.#parameters;
    return {
      ca: sslrootcert === "system" ? systemAuthorities() : read(sslrootcert),
      crl: revocationLists(sslcrl),
      ...(sslcertmode !== "disable" && { cert: read(sslcert), key: read(sslkey), passphrase: sslpassword }),
      ...this.#versions(),
      // This is always set, because a variable of Node can turn off its default.
      rejectUnauthorized: this.#checksAuthority(),
      ...(!this.#checksName() && { checkServerIdentity: () => undefined }),
    };
  }

  #attempts(): readonly boolean[] {
    const { ssl, sslcrl, sslnegotiation, channel_binding, ssl_min_protocol_version } = this.#parameters;
    const demands = {
      "channel_binding=require": channel_binding === "require",
      "sslnegotiation=direct": sslnegotiation === "direct",
      ssl: ssl !== undefined && impliedMode({ ssl }) !== "disable",
    };
    const demand = Object.entries(demands).find(([, isMade]) => isMade)?.[0];
    if (this.#mode === "disable") {
      if (demand === undefined) return [false];
      throw invalid(`${demand} would need TLS, which is off for ${this.#name}: remove it, or change sslmode`);
    }
    // A plain connection after a failed handshake would bypass the list or the lowest version.
    if ((demand ?? sslcrl ?? ssl_min_protocol_version) !== undefined) return [true];
    return ATTEMPTS_BY_MODE.get(this.#mode ?? "prefer") ?? [true];
  }

  #assertChecksFit(): void {
    const { sslrootcert, sslcrl } = this.#parameters;
    if (sslrootcert === "system" && this.#mode !== "verify-full")
      throw invalid(
        `anybody can get a certificate that sslrootcert=system accepts, so ${this.#name} needs sslmode=verify-full`,
      );
    if (sslcrl !== undefined && !this.#checksAuthority())
      throw invalid(
        `sslcrl has no effect unless the certificate is checked, so ${this.#name} needs sslmode=verify-full`,
      );
    const { minVersion, maxVersion } = this.#versions();
    if (maxVersion !== undefined && maxVersion < minVersion)
      throw invalid(
        `ssl_max_protocol_version of ${this.#name} is below ${minVersion}: raise it, or remove it`,
      );
  }

  #versions(): { minVersion: SecureVersion; maxVersion: SecureVersion | undefined } {
    const { ssl_min_protocol_version: min, ssl_max_protocol_version: max } = this.#parameters;
    return { minVersion: versionOf(min) ?? tls.DEFAULT_MIN_VERSION, maxVersion: versionOf(max) };
  }

  #checksAuthority(): boolean {
    return this.#checksName() || (this.#parameters.sslrootcert !== undefined && this.#mode !== "no-verify");
  }

  /** Without a file, `verify-ca` trusts the public authorities. Those sign for anybody, so the name must fit too. */
  #checksName(): boolean {
    if (this.#mode === "verify-ca") return this.#parameters.sslrootcert === undefined;
    return this.#mode === "verify-full";
  }
}

/** Returns the mode that the other parameters ask for. */
function impliedMode({
  ssl,
  sslrootcert,
  sslcrl,
  sslcert,
  sslkey,
  sslnegotiation,
}: Parameters): string | undefined {
  if ((sslrootcert ?? sslcrl ?? sslcert ?? sslkey) !== undefined) return "verify-full";
  if (ssl === "0" || ssl === "false") return "disable";
  if (ssl === "no-verify") return ssl;
  return ssl !== undefined || sslnegotiation === "direct" ? "verify-full" : undefined;
}

/** `psql` ignores the case of the letters, and Node does not. */
function versionOf(text: string | undefined): SecureVersion | undefined {
  return text?.replace(/^TLSv/i, "TLSv") as SecureVersion | undefined;
}

/** Node reads only the first list of a text. It gets a file without any as it is, so that it refuses that. */
function revocationLists(path: string | undefined): string[] | Buffer | undefined {
  const file = read(path);
  return file?.toString().match(REVOCATION_LIST) ?? file;
}

function read(path: string | undefined): Buffer | undefined {
  return path === undefined ? undefined : readFileSync(path);
}

/** Node's own list is added, because a small container has no other. Before 22.15, Node can use only that one. */
function systemAuthorities(): string[] | undefined {
  if (typeof tls.getCACertificates !== "function") return undefined;
  return [...tls.getCACertificates("system"), ...tls.getCACertificates("default")];
}
