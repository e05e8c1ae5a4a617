/** How a member identifies users, issues tokens and hashes passwords. */
import { JWT_METHODS, type ClusterMemberOptions, type JwtOptions } from "@lattice/cluster";
import { readNamed } from "../client.ts";
import { Settings } from "./settings.ts";

const TOKEN_OPTIONS = ["sign-method", "priv-key", "pub-key", "ttl"];
/** Our default cost of 15 takes as long as bcrypt's 10. */
const COST_ABOVE_BCRYPT = 5;
/** A login takes 128 MiB. */
const BCRYPT_COST_MAX = 12;

export function authOptions(
  settings: Settings,
): Pick<ClusterMemberOptions, "jwt" | "isCommonNameUser" | "tokenTtlMs" | "passwordCost"> {
  const ttlSeconds = settings.integer("auth-token-ttl", { min: 0 }) ?? 0;
  const tokenTtlMs = ttlSeconds === 0 ? undefined : ttlSeconds * 1000;
  const jwt = jwtOptions(settings);
  return {
    jwt: jwt && { ...jwt, ttlMs: jwt.ttlMs ?? tokenTtlMs },
    isCommonNameUser: !settings.isLikeEtcd || settings.has("client-cert-auth"),
    tokenTtlMs,
    passwordCost: passwordCost(settings),
  };
}

function passwordCost(settings: Settings): number | undefined {
  const cost = settings.integer("bcrypt-cost", { min: 4, max: BCRYPT_COST_MAX });
  return cost === undefined ? undefined : cost + COST_ABOVE_BCRYPT;
}

function jwtOptions(settings: Settings): JwtOptions | undefined {
  const [kind = "simple", ...pairs] = settings.list("auth-token");
  if (kind === "simple" && pairs.length === 0) return undefined;
  if (kind === "simple")
    throw settings.invalid(
      "auth-token",
      "has no effect on simple tokens; remove it, or use --auth-token-ttl",
      pairs[0],
    );
  if (kind !== "jwt") throw settings.invalid("auth-token", "is not simple or jwt", kind);
  const options = tokenOptions(settings, pairs);
  const method = options.choice("sign-method", JWT_METHODS);
  if (method === undefined) throw settings.invalid("auth-token", "needs a method, such as sign-method=RS256");
  const ttlMs = options.durationMs("ttl");
  const read = (name: string): Uint8Array | undefined => {
    const path = options.value(name);
    return path === undefined ? undefined : readNamed(path, options.origin(name));
  };
  return {
    method,
    ttlMs: ttlMs === 0 ? undefined : ttlMs,
    privateKey: read("priv-key"),
    publicKey: read("pub-key"),
  };
}

function tokenOptions(settings: Settings, pairs: readonly string[]): Settings {
  const given = pairs.map((pair) => {
    const [, name = "", text = ""] = /^([^=]+)=(.*)$/.exec(pair) ?? [];
    if (TOKEN_OPTIONS.includes(name))
      return { name, text, origin: `${name} in ${settings.origin("auth-token")}` };
    throw settings.invalid("auth-token", `is not an option; use ${TOKEN_OPTIONS.join("=…, ")}=…`, pair);
  });
  return new Settings(given, { isLikeEtcd: true, warnings: [] });
}
