import { expect, it } from "vitest";
import { UsageError } from "../../src/errors.ts";
import { checkBucketVariables, regionOf } from "../../src/keepers/bucket-variables.ts";
import { expiryWarnings } from "../../src/keepers/engine-flags.ts";

it("warns of temporary keys for the bucket only if nothing renews them", () => {
  const lasting = { database: "", bucket: "", bucketKeys: { accessKeyId: "id", secretAccessKey: "secret" } };
  const temporary = { ...lasting, bucketKeys: { ...lasting.bucketKeys, sessionToken: "token" } };
  expect(expiryWarnings(temporary)).toEqual([expect.stringContaining("give --bucket-keys FILE")]);
  expect(expiryWarnings({ ...temporary, renewBucketKeys: () => temporary.bucketKeys })).toEqual([]);
  expect(expiryWarnings(lasting)).toEqual([]);
  expect(expiryWarnings(undefined)).toEqual([]);
});

const BUCKET = "https://keeper.s3.invalid/staging";

it.each([
  ["AWS_ENDPOINT_URL", "https://other.invalid", "names another server than --bucket"],
  ["AWS_ENDPOINT_URL_S3", "http://s3.invalid", "names another server than --bucket"],
  ["AWS_CA_BUNDLE", "/authority.crt", "NODE_EXTRA_CA_CERTS"],
  ["AWS_USE_FIPS_ENDPOINT", "true", "give such a host"],
  ["AWS_SESION_TOKEN", "token", 'did you mean "AWS_SESSION_TOKEN"?'],
])("refuses %s=%s, which would have no effect", (name, value, text) => {
  expect(() => checkBucketVariables({ [name]: value }, BUCKET)).toThrow(text);
});

it("accepts the variables that platforms inject, and an endpoint that fits the bucket", () => {
  const names = ["ROLE_ARN", "WEB_IDENTITY_TOKEN_FILE", "EXECUTION_ENV", "PROFILE", "CREDENTIAL_EXPIRATION"];
  const variables = {
    ...Object.fromEntries(
      [...names, "DEFAULT_REGION", "ACCOUNT_ID", "ENDPOINT_URL"].map((name) => [`AWS_${name}`, "a"]),
    ),
    AWS_ENDPOINT_URL_S3: "https://s3.invalid/",
    AWS_CA_BUNDLE: "",
  };
  expect(() => checkBucketVariables(variables, BUCKET)).not.toThrow();
  expect(() => checkBucketVariables({ AWS_CA_BUNDLE: "a" }, "http://127.0.0.1/keeper")).not.toThrow();
});

it("takes the default region only if nothing else names one", () => {
  const variables = { AWS_DEFAULT_REGION: "default" };
  expect(regionOf(variables, BUCKET)).toBe("default");
  expect(regionOf({ ...variables, AWS_REGION: "chosen" }, BUCKET)).toBe("chosen");
  expect(regionOf(variables, "https://s3.eu-west-1.amazonaws.com/keeper")).toBeUndefined();
});

it("does not repeat the URL of a database that was given without its flag", () => {
  const { message } = new UsageError('"postgres://ann:hunter2@db/keeper" is an unexpected argument');
  expect(message).toBe('"postgres://…" is an unexpected argument');
  const advice = "add --database postgres://USER:PASSWORD@HOST/NAME";
  expect(new UsageError(advice).message).toBe(advice);
});
