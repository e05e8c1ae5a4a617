/** Parses the flags that name a keeper's database and bucket. Keys come only from the variables or the file that the operator gives. */
import { statSync } from "node:fs";
import { decodeText, LatticeError, systemErrorName } from "@lattice/model";
import type { KeeperEngines } from "@lattice/runtime/keeper";
import type { CommandArguments } from "../commands/command.ts";
import { UsageError } from "../errors.ts";
import { readBoundedFile } from "../files/read-bounded.ts";
import type { Context } from "../line/context.ts";
import { checkBucketVariables, regionOf } from "./bucket-variables.ts";

/** Undefined for a keeper with a directory. */
export function enginesOf({ session }: Context, args: CommandArguments): KeeperEngines | undefined {
  const { env } = session.options;
  const database = args.value("database") ?? (env["LATTICE_KEEPER_DATABASE"] || undefined);
  const bucket = args.value("bucket");
  const file = args.value("bucket-keys");
  if ((database ?? bucket ?? file) === undefined) return undefined;
  if (database === undefined)
    throw new UsageError("a bucket needs a database: add --database postgres://USER:PASSWORD@HOST/NAME");
  if (bucket === undefined)
    throw new UsageError(
      `a database needs a bucket: add --bucket https://HOST/BUCKET${args.value("database") ? "" : ", or unset LATTICE_KEEPER_DATABASE for a keeper with a directory"}`,
    );
  const bucketKeys = bucketKeysOf({ bucket, file }, env);
  // A pipe can be read only once, and a second read could wait without end.
  const canReadAgain = file !== undefined && statSync(file).isFile();
  return {
    database: database.trim(),
    bucket,
    bucketKeys,
    ...(canReadAgain && { renewBucketKeys: () => bucketKeysOf({ bucket, file }, env) }),
  };
}

/** Returns one warning if the keeper will lose its bucket when its keys expire, and otherwise none. */
export function expiryWarnings(engines: KeeperEngines | undefined): string[] {
  if (engines?.bucketKeys.sessionToken === undefined || engines.renewBucketKeys !== undefined) return [];
  return [
    "the keys of the bucket are temporary, and the keeper cannot renew them: give --bucket-keys FILE, and replace that file before they expire",
  ];
}

function bucketKeysOf(
  { bucket, file }: { bucket: string; file: string | undefined },
  env: NodeJS.ProcessEnv,
): KeeperEngines["bucketKeys"] {
  const keys = file === undefined ? env : readKeys(file);
  const variables = { ...env, ...Object.fromEntries(Object.entries(keys).filter(([, value]) => value)) };
  checkBucketVariables(variables, bucket);
  const [accessKeyId, secretAccessKey, sessionToken] = [
    "ACCESS_KEY_ID",
    "SECRET_ACCESS_KEY",
    "SESSION_TOKEN",
  ].map((name) => keys[`AWS_${name}`]?.trim() || undefined);
  if (accessKeyId === undefined || secretAccessKey === undefined)
    throw new UsageError(
      file === undefined
        ? "the bucket needs keys: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give --bucket-keys FILE"
        : `--bucket-keys: ${file} needs the lines AWS_ACCESS_KEY_ID=… and AWS_SECRET_ACCESS_KEY=…`,
    );
  return { accessKeyId, secretAccessKey, sessionToken, region: regionOf(variables, bucket) };
}

/** Takes a file of variables, or one of AWS with a single profile. */
function readKeys(file: string): Record<string, string> {
  const lines = [...readText(file).matchAll(/^[ \t]*(?:export +)?(aws_\w+)[ \t]*=[ \t]*["']?([^\s"']*)/gim)];
  const keys = Object.fromEntries(lines.map(([, name, value]) => [name!.toUpperCase(), value!]));
  if (Object.keys(keys).length < lines.length)
    throw new UsageError(`--bucket-keys: ${file} has several keys; leave only that of the bucket`);
  return keys;
}

function readText(file: string): string {
  try {
    return decodeText(readBoundedFile(file)) ?? "";
  } catch (error) {
    if (error instanceof LatticeError) throw error;
    throw new UsageError(
      `--bucket-keys: cannot read ${file} (${systemErrorName(error)}); check its path and its owner`,
    );
  }
}
