import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { signerFromSeed, systemRandom, toHex } from "@lattice/model";
import { putIdentity } from "@lattice/runtime/identity";
import { describe, expect, test } from "vitest";
import { run, start, temporaryDirectory, type Result, type RunOptions } from "./harness.ts";

const EXPORT = ["node", "identity", "export"];
const IMPORT = ["node", "identity", "import"];
const NOTE = "note: keep this secret: anyone who reads it can act as this node\n";
const WARNING =
  "note: never start the old node again: two nodes with the same identity damage each other's log\n" +
  'note: to get a store back, ask any member to run "peer link", then run "team join LINK" here\n';

function world(): { data: string; key: string; file: string; other: string } {
  const data = temporaryDirectory();
  const seed = systemRandom.bytes(32);
  putIdentity(data, seed);
  const key = toHex(signerFromSeed(seed).publicKey);
  return { data, key, file: join(temporaryDirectory(), "id.txt"), other: join(temporaryDirectory(), "data") };
}

function runAt(data: string, argv: readonly string[], env: RunOptions["env"] = {}): Promise<Result> {
  return run(["--data", data, ...argv], { env });
}

/** Answers each prompt. Returns the exit code and the terminal's text. */
async function dialogue(argv: readonly string[], answers: readonly string[]): Promise<[number, string]> {
  const { input, output, exit } = start(["--color", "never", ...argv], { terminal: "full", merge: true });
  for (const [at, answer] of answers.entries()) {
    await output.until((text) => text.split(": ").length === at + 2);
    input.write(`${answer}\r`);
  }
  return [await exit, output.text];
}

function refused(text: string, code = 1): Result {
  return { code, out: "", err: `error: ${text}\n` };
}

describe("node identity export", () => {
  test("writes a file that only its owner can read, and warns that it is secret", async () => {
    const { data, key, file } = world();
    expect(await runAt(data, [...EXPORT, file])).toEqual({ code: 0, out: `${key}\n`, err: NOTE });
    expect(readFileSync(file, "utf8")).toMatch(
      new RegExp(`^lattice identity 1\npublic key: ${key}\nseed: [0-9a-f]{64}\n$`),
    );
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  test("never overwrites a file", async () => {
    const { data, file } = world();
    writeFileSync(file, "mine");
    expect(await runAt(data, [...EXPORT, file])).toEqual(
      refused(`${file} already exists: choose another file, or move it away`),
    );
    expect(readFileSync(file, "utf8")).toBe("mine");
  });

  test("can write to standard output, without any other text", async () => {
    const { data, file } = world();
    await runAt(data, [...EXPORT, file]);
    expect(await runAt(data, [...EXPORT, "-"])).toEqual({
      code: 0,
      out: readFileSync(file, "utf8"),
      err: NOTE,
    });
    expect((await runAt(data, [...EXPORT, "-", "--json"])).code).toBe(2);
  });

  test("encrypts the file with a passphrase from a file or the environment", async () => {
    const { data, key, file } = world();
    const secret = join(temporaryDirectory(), "secret");
    writeFileSync(secret, "four words of mine\nand a remark");
    expect(await runAt(data, [...EXPORT, file, "--passphrase-file", secret])).toEqual({
      code: 0,
      out: `${key}\n`,
      err: "",
    });
    expect(readFileSync(file, "utf8")).toContain("\nsealed seed: ");
    const sealed = await runAt(data, [...EXPORT, "-", "--passphrase"], { LATTICE_PASSPHRASE: "others" });
    expect(sealed).toMatchObject({ code: 0, out: expect.stringContaining("\nsealed seed: "), err: "" });
  });

  test("asks for the passphrase twice, without showing it", async () => {
    const { data, key, file } = world();
    const argv = ["--data", data, ...EXPORT, file, "--passphrase"];
    expect(await dialogue(argv, ["four words", "four word"])).toEqual([
      1,
      "Passphrase: \nRepeat passphrase: \nerror: the passphrases differ: try again\n",
    ]);
    expect(await dialogue(argv, ["", ""])).toEqual([
      1,
      "Passphrase: \nRepeat passphrase: \nerror: the passphrase is empty: choose one of several words\n",
    ]);
    expect(await dialogue(argv, ["\u0003"])).toEqual([130, "Passphrase: \nerror: nothing was entered\n"]);
    expect(existsSync(file)).toBe(false);
    expect(await dialogue(argv, ["four words", "four words"])).toEqual([
      0,
      `Passphrase: \nRepeat passphrase: \n${key}\n`,
    ]);
    expect(readFileSync(file, "utf8")).toContain("\nsealed seed: ");
  });

  test("says how to give a passphrase if it cannot ask for one", async () => {
    const { data, file } = world();
    const answer = await runAt(data, [...EXPORT, file, "--passphrase"]);
    expect(answer).toMatchObject({ code: 2, err: expect.stringContaining("use --passphrase-file or") });
    const script = await run(["-"], { env: { LATTICE_DATA: data }, input: `node identity export ${file}` });
    expect(script).toMatchObject({ code: 0, err: NOTE });
  });

  test("rejects an empty passphrase", async () => {
    const { data, file } = world();
    for (const [env, ...flags] of [[{ LATTICE_PASSPHRASE: "" }], [{}, "--passphrase-file", "/dev/null"]] as [
      RunOptions["env"],
      ...string[],
    ][]) {
      const answer = await runAt(data, [...EXPORT, file, ...flags], env);
      expect(answer).toEqual(refused("the passphrase is empty: choose one of several words"));
    }
    expect(existsSync(file)).toBe(false);
  });

  test("reports what is wrong with a directory or a file", async () => {
    const { data, file, other } = world();
    expect((await runAt(other, [...EXPORT, file])).err).toContain(`there is no identity in ${other}`);
    expect(existsSync(other)).toBe(false);
    const nowhere = join(other, "id.txt");
    expect(await runAt(data, [...EXPORT, nowhere])).toEqual(
      refused(`cannot write ${nowhere}: its directory does not exist; create it, or choose another place`),
    );
    const bytes = join(temporaryDirectory(), "bytes");
    writeFileSync(bytes, new Uint8Array([0xff, 0]));
    expect((await runAt(data, [...EXPORT, file, "--passphrase-file", bytes])).err).toContain(
      "is not a text file",
    );
  });

  test("does not open a node, which would create another identity", async () => {
    const { file } = world();
    const empty = temporaryDirectory();
    const started = start(["--embedded", "--data", empty, ...EXPORT, file]);
    expect([await started.exit, started.node.opened]).toEqual([1, []]);
    expect(readdirSync(empty)).toEqual([]);
  });
});

describe("node identity import", () => {
  test("creates a private directory with the identity, and warns against using it twice", async () => {
    const { data, key, file, other } = world();
    await runAt(data, [...EXPORT, file]);
    expect(await runAt(other, [...IMPORT, file])).toEqual({ code: 0, out: `${key}\n`, err: WARNING });
    const path = join(other, "identity.key");
    expect(readFileSync(path)).toEqual(readFileSync(join(data, "identity.key")));
    expect([statSync(path).mode & 0o777, statSync(other).mode & 0o777]).toEqual([0o600, 0o700]);
    expect(readdirSync(other)).toEqual([".gitignore", "identity.key"]);
  });

  test("reads standard input, and can answer in JSON", async () => {
    const { data, key, other } = world();
    const { out: input } = await runAt(data, [...EXPORT, "-"]);
    const { out } = await run(["--data", other, ...IMPORT, "-", "--json"], { input });
    expect(JSON.parse(out)).toEqual({ public_key: key, data: other });
  });

  test("asks for the passphrase of an encrypted identity", async () => {
    const { data, key, file, other } = world();
    const passphrase = { LATTICE_PASSPHRASE: "four words" };
    const { out } = await runAt(data, [...EXPORT, file, "--json"], passphrase);
    expect(JSON.parse(out)).toEqual({ public_key: key, file, sealed: true });
    const argv = ["--data", other, ...IMPORT, file];
    const wrong = `error: cannot import ${file}: the passphrase is wrong, or the file is damaged\n`;
    expect(await dialogue(argv, ["other words"])).toEqual([1, `Passphrase: \n${wrong}`]);
    expect(await run(argv, { env: { LATTICE_PASSPHRASE: "other" } })).toEqual({
      code: 1,
      out: "",
      err: wrong,
    });
    expect(await run(argv)).toMatchObject({ code: 2, out: "" });
    expect(existsSync(other)).toBe(false);
    expect(await dialogue(argv, ["four words"])).toEqual([0, `Passphrase: \n${key}\n${WARNING}`]);
  });

  test("does not change a directory that has an identity, and names that identity", async () => {
    const { data, file } = world();
    await runAt(data, [...EXPORT, file]);
    const second = world();
    const before = readFileSync(join(second.data, "identity.key"));
    const { code, err } = await runAt(second.data, [...IMPORT, file]);
    expect([code, err]).toEqual([1, expect.stringContaining(`already has the identity ${second.key}`)]);
    expect(readFileSync(join(second.data, "identity.key"))).toEqual(before);
  });

  test("reads the file and the passphrase as Windows saves them", async () => {
    const { data, key, file, other } = world();
    const passphrase = join(temporaryDirectory(), "passphrase");
    writeFileSync(passphrase, "four wörds\n");
    await runAt(data, [...EXPORT, file, "--passphrase-file", passphrase]);
    for (const path of [file, passphrase]) {
      const text = readFileSync(path, "utf8").replaceAll("\n", "\r\n");
      writeFileSync(path, `\ufeff${text}`, "utf16le");
    }
    const imported = await runAt(other, [...IMPORT, file, "--passphrase-file", passphrase]);
    expect(imported).toEqual({ code: 0, out: `${key}\n`, err: WARNING });
  });

  test("rejects an invalid file, and creates nothing", async () => {
    const { data, file, other } = world();
    await runAt(data, [...EXPORT, file]);
    const good = readFileSync(file, "utf8");
    const bad = join(temporaryDirectory(), "bad");
    for (const [content, text] of [
      ["hello", "it is not an exported identity"],
      [good.replace("identity 1", "identity 9"), "it has version 9: update"],
      [good.slice(0, -20), "it is damaged"],
      ["x".repeat(70_000), "has more than 65536 bytes"],
    ] as const) {
      writeFileSync(bad, content);
      const answer = await runAt(other, [...IMPORT, bad]);
      expect(answer).toMatchObject({ code: 1, out: "", err: expect.stringMatching(/^error: [^\n]+\n$/) });
      expect(answer.err).toContain(text);
    }
    expect(await runAt(other, [...IMPORT, join(bad, "..", "none")])).toMatchObject({
      code: 1,
      err: expect.stringContaining("no such file"),
    });
    expect(await runAt(other, [...IMPORT, file, "--passphrase"])).toEqual(
      refused(`${file} is not encrypted: import it without a passphrase`, 2),
    );
    expect(existsSync(other)).toBe(false);
  });
});
