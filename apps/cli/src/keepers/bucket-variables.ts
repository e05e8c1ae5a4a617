/** Checks the `AWS_…` variables of a keeper, and finds the region of its bucket in them. */
import { didYouMean } from "@lattice/model";
import { UsageError } from "../errors.ts";

const READ = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_REGION"];
/** The names of these providers' hosts show the region. */
const HOST_WITH_REGION = /\.(amazonaws\.com(\.cn)?|backblazeb2\.com|r2\.cloudflarestorage\.com)$/;

/**
 * Throws if a variable would send the requests of AWS's own tools elsewhere, or have them trust other authorities, or if
 * it is a misspelling. The others pass, because platforms inject many, and they only name further sources of keys.
 */
export function checkBucketVariables(variables: NodeJS.ProcessEnv, bucket: string): void {
  const url = URL.parse(bucket);
  // The keeper itself refuses this URL, with better advice.
  if (url === null || !/^https?:$/.test(url.protocol)) return;

  const endpoint = variables["AWS_ENDPOINT_URL_S3"] ? "AWS_ENDPOINT_URL_S3" : "AWS_ENDPOINT_URL";
  if (variables[endpoint] && !isAt(url, variables[endpoint]))
    throw new UsageError(
      `${endpoint} names another server than --bucket: correct one of them, or unset the variable`,
    );
  if (variables["AWS_CA_BUNDLE"] && url.protocol === "https:")
    throw new UsageError(
      "the keeper cannot obey AWS_CA_BUNDLE: unset it, and name a private authority in NODE_EXTRA_CA_CERTS",
    );
  for (const kind of ["fips", "dualstack"]) {
    const name = `AWS_USE_${kind.toUpperCase()}_ENDPOINT`;
    if (variables[name]?.toLowerCase() === "true" && !url.hostname.includes(kind))
      throw new UsageError(
        `${name} does not change the host of --bucket: give such a host, or unset the variable`,
      );
  }

  const missing = READ.filter((name) => !variables[name]);
  for (const [name, value] of Object.entries(variables)) {
    const suggestion = value && name.startsWith("AWS_") && !READ.includes(name) && didYouMean(name, missing);
    if (suggestion) throw new UsageError(`unknown variable ${name}${suggestion}`);
  }
}

/** Undefined means the region in the name of the host, or else us-east-1. */
export function regionOf(variables: NodeJS.ProcessEnv, bucket: string): string | undefined {
  if (variables["AWS_REGION"]) return variables["AWS_REGION"];
  if (HOST_WITH_REGION.test(URL.parse(bucket)?.hostname ?? "")) return undefined;
  return variables["AWS_DEFAULT_REGION"] || undefined;
}

/** The bucket's name may be a part of its host. */
function isAt({ protocol, host }: URL, endpoint: string): boolean {
  const server = URL.parse(endpoint);
  return server?.protocol === protocol && `.${host}`.endsWith(`.${server.host}`);
}
