/**
 * Splits the URL of a PostgreSQL database into named parameters. `URL` cannot do that, because PostgreSQL's grammar
 * allows a user or a port without a host, and gives `#` and `+` no meaning.
 */
import { unescape } from "node:querystring";
import { LatticeError } from "@lattice/model";

/**
 * The name of the database cannot contain `@`. Such a URL more likely has a `/` in its password, and messages would
 * then show a part of that as the name.
 */
const PARTS = new RegExp(
  [
    String.raw`^postgres(?:ql)?://`,
    String.raw`(?:(?<user>[^:/?]*)(?::(?<password>[^/?]*))?@)?`,
    String.raw`(?:\[(?<ipv6>[^\]/?@]+)\]|(?<host>[^[\]:/?@]*))(?::(?<port>\d*))?`,
    String.raw`(?:/(?<dbname>[^?@]*))?(?:\?(?<query>.*))?$`,
  ].join(""),
  "i",
);

/** Later entries override earlier ones. Only those of the query can be empty. */
export function splitPostgresUrl(url: string): [name: string, value: string][] {
  const parts = url.includes("%00") || url.includes("\0") ? undefined : PARTS.exec(url.trim())?.groups;
  if (parts === undefined) throw invalidUrl();

  const { user, password, ipv6, host = ipv6, port, dbname, query = "" } = parts;
  const given = Object.entries({ user, password, host, port, dbname }).filter(([, value]) => value);
  const pairs = query.split("&").filter((pair) => pair !== "");
  return [
    ...given.map(([name, value]): [string, string] => [name, unescape(value!)]),
    ...pairs.map(splitPair),
  ];
}

function splitPair(pair: string): [name: string, value: string] {
  const at = pair.indexOf("=");
  if (at < 1) throw invalidUrl();
  const name = unescape(pair.slice(0, at));
  const value = pair.slice(at + 1);
  // Programs that build URLs write + for the spaces between options.
  return [name, unescape(name === "options" ? value.replaceAll("+", " ") : value)];
}

function invalidUrl(): LatticeError {
  return new LatticeError(
    "invalid-argument",
    "the database needs a URL like postgres://USER:PASSWORD@HOST/NAME?PARAMETER=VALUE, with one host, and %2F for /, %3F for ?, %40 for @ or %26 for & inside a part",
  );
}
