import { describe, expect, it, onTestFinished } from "vitest";
import { HONEST, wrongBytes } from "../../../test/harness/engines/bucket-behaviours.ts";
import { BucketFront } from "../../../test/harness/engines/bucket-front.ts";
import {
  listing,
  refusal,
  serveS3,
  type S3Answer,
  type S3Request,
} from "../../../test/harness/engines/s3-server.ts";
import { getJson, putJson, type Database } from "../src/engines/engines.ts";
import { S3Bucket } from "../src/index.ts";
import { CountedEngines } from "../src/monitoring/counted-engines.ts";
import { Lister } from "../src/s3/lister.ts";
import { Retries } from "../src/s3/retries.ts";
import { S3Failure } from "../src/s3/s3-failure.ts";

const KEYS = { accessKeyId: "id", secretAccessKey: "secret" };
const BYTES = Uint8Array.of(1);
const DONE: S3Answer = { status: 200, body: "" };
const TEAMS = { prefix: "teams/", after: undefined };

async function serve(answer: (request: S3Request) => S3Answer) {
  const requests: S3Request[] = [];
  const server = await serveS3((request) => {
    requests.push(request);
    return answer(request);
  });
  onTestFinished(() => server[Symbol.dispose]());
  return { url: server.url, requests };
}

/** The server gives these answers in turn, and then repeats the last. */
async function bucketThatAnswers(...answers: S3Answer[]) {
  const { url, requests } = await serve(() => (answers.length > 1 ? answers.shift()! : answers[0]!));
  return { bucket: new S3Bucket(`${url}/keeper`, KEYS), requests };
}

function urlOf({ path }: S3Request): URL {
  return new URL(path, "http://127.0.0.1");
}

describe("a server that limits requests", () => {
  it("does not use up the attempts that are meant for failures", async () => {
    const failure = refusal(500, "InternalError");
    const { bucket, requests } = await bucketThatAnswers(failure, refusal(503, "SlowDown"), failure, DONE);
    await bucket.put("keeper.json", BYTES);
    expect(requests).toHaveLength(4);
  });

  it("gets no retry of a write that is no longer needed", async () => {
    const { bucket, requests } = await bucketThatAnswers(refusal(429, "TooManyRequests"));
    await bucket.put("keeper.json", BYTES, { isNeeded: () => false });
    expect(requests).toHaveLength(1);
  });

  function failureOf(status: number, retryAfter = ""): S3Failure {
    const answer = new Response(undefined, { status, headers: { "retry-after": retryAfter } });
    return S3Failure.ofAnswer(answer, new Uint8Array(0));
  }

  it.each([
    ["", 1],
    ["3", 3],
    ["60", 5],
    ["Mon, 04 Jan 2027 12:00:00 GMT", 1],
  ])("gets a pause after Retry-After: %s", (retryAfter, seconds) => {
    const pauseMs = new Retries().pauseAfter(failureOf(503, retryAfter), 0)!;
    expect(Math.floor(pauseMs / 1_000)).toBe(seconds);
  });

  it("is named as the cause when the time is up", () => {
    const retries = new Retries();
    const failure = failureOf(429);
    for (let second = 0; second < 20; second++)
      expect(retries.pauseAfter(failure, second * 1_000)).toBeDefined();
    expect(retries.pauseAfter(failure, 20_000)).toBeUndefined();
    expect(failure.toError("the bucket").message).toContain("(status 429): it limits requests");
  });
});

describe("an answer", () => {
  const STORED: S3Answer = { status: 200, headers: { etag: "1" }, body: "stored" };
  const textOf = (bytes: Uint8Array | undefined) => new TextDecoder().decode(bytes);

  it.each([
    [301, "PermanentRedirect", "give the host of its region"],
    [307, "TemporaryRedirect", "give the host of its region"],
    [400, "AuthorizationHeaderMalformed", "give the host of its region"],
    [403, "RequestTimeTooSkewed", "set the clock"],
    [400, "ExpiredRequest", "set the clock"],
    [401, "Unauthorized", "check its keys"],
    [403, "InvalidObjectState", "restore its archived objects"],
    [404, "NoSuchBucket", "create it"],
  ])("of %i %s fails each call at once, with advice", async (status, code, advice) => {
    const { bucket, requests } = await bucketThatAnswers({
      ...refusal(status, code),
      headers: { location: "/" },
    });
    for (const call of [() => bucket.get("a"), () => bucket.put("a", BYTES), () => bucket.delete("a")])
      await expect(call()).rejects.toThrow(`(${code}): ${advice}`);
    expect(requests).toHaveLength(3);
  });

  it.each([
    [
      "an error with the status 200",
      { status: 200, body: '<?xml version="1.0"?>\n<Error><Code>X</Code></Error>' },
    ],
    ["a web page", { status: 200, body: "<!DOCTYPE html><html>Sign in</html>" }],
    ["a 404 of a proxy", { status: 404, body: "" }],
  ])("is neither a success nor a missing object if it is %s", async (_, answer) => {
    const { bucket } = await bucketThatAnswers(answer);
    const calls = [bucket.get("a"), bucket.put("a", BYTES), bucket.delete("a")];
    await Promise.all(calls.map((call) => expect(call).rejects.toMatchObject({ code: "unavailable" })));
  });

  it.each([403, 500])("of %i with an unknown code does not blame the URL", async (status) => {
    const { bucket } = await bucketThatAnswers(refusal(status, "Unknown"));
    await expect(bucket.get("a")).rejects.toThrow("ask its provider");
  });

  it.each([
    ["in a comment", "<Error><!-- <Code>NoSuchKey</Code> --></Error>", "status 404"],
    ["in a web page", "<html><Code>NoSuchKey</Code></html>", "status 404"],
    ["too long", `<Error><Code>${"A".repeat(65)}</Code></Error>`, "status 404"],
    ["in a huge answer", `<Error><Code>NoSuchKey</Code>${" ".repeat(64 << 10)}</Error>`, "status 404"],
    [
      "in CDATA",
      " <?xml version='1.0'?><Error><Code ><![CDATA[NoSuchBucket]]></Code></Error>",
      "NoSuchBucket",
    ],
    ["a member of every object", "<Error><Code>constructor</Code></Error>", "constructor"],
  ])("is not a missing object if its code is %s", async (_, body, why) => {
    const { bucket } = await bucketThatAnswers({ status: 404, body });
    await expect(bucket.get("a")).rejects.toThrow(new RegExp(`\\(${why}\\): (check its URL|create it)`));
  });

  it("may be an object with the text of an error", async () => {
    const { body } = refusal(500, "InternalError");
    const { bucket } = await bucketThatAnswers({ ...STORED, body });
    expect(textOf(await bucket.get("a"))).toBe(body);
  });

  it("is asked for again if its connection ends early", async () => {
    const cut = { ...STORED, headers: { "content-length": 6, connection: "close" }, body: "sto" };
    const { bucket } = await bucketThatAnswers(cut, STORED);
    expect(textOf(await bucket.get("a"))).toBe("stored");
  });

  it("that denies a read means a missing object only if a listing lacks it", async () => {
    const { url } = await serve((request) => {
      const prefix = urlOf(request).searchParams.get("prefix");
      if (prefix === null || prefix === "hidden") return refusal(403, "AccessDenied");
      return listing(["ab"].filter((key) => key.startsWith(prefix)));
    });
    const bucket = new S3Bucket(url, KEYS);
    expect(await bucket.get("a")).toBeUndefined();
    expect(await bucket.get("b")).toBeUndefined();
    await expect(bucket.get("ab")).rejects.toThrow("AccessDenied");
    await expect(bucket.get("hidden")).rejects.toThrow("AccessDenied");
  });
});

describe("an object with JSON", () => {
  const WRONG_BYTES = {
    message: expect.stringContaining("returns wrong bytes"),
    details: { engine: "bucket" },
  };

  it("is read again if a digit has changed, and is never returned like that", async () => {
    using front = await BucketFront.open();
    const bucket = new S3Bucket(front.url, KEYS);
    await putJson(bucket, "a", 1234);
    const changeDigit = wrongBytes(() => 2);
    front.behaviour = changeDigit;
    await expect(getJson(bucket, "a")).rejects.toMatchObject(WRONG_BYTES);

    front.behaviour = (request, forward) => {
      front.behaviour = HONEST;
      return changeDigit(request, forward);
    };
    const counted = new CountedEngines({ database: {} as Database, bucket });
    for (let round = 0; round < 2; round++) expect(await getJson(counted.bucket, "a")).toBe(1234);
    expect(counted.counts().bucket).toEqual({ requestCount: 2, errorCount: 1 });
  });

  it("counts as a failure of the bucket if it has no checksum and is cut short", async () => {
    const { bucket } = await bucketThatAnswers({ status: 200, body: '{"id":' });
    await expect(getJson(bucket, "a")).rejects.toMatchObject(WRONG_BYTES);
  });
});

describe("a listing", () => {
  it("goes on after empty pages that are truncated", async () => {
    const pages = [listing([], "a+b&amp;c&#x3D;&#61;"), listing([], "d"), listing(["teams/a&amp;b"], "e")];
    const { bucket, requests } = await bucketThatAnswers(...pages);
    expect(await bucket.list(TEAMS)).toEqual(["teams/a&b"]);
    const tokens = requests.map((request) => urlOf(request).searchParams.get("continuation-token"));
    expect(tokens).toEqual([null, "a+b&c==", "d"]);
  });

  const pageOf = (xml: string): S3Answer => ({
    status: 200,
    body: `<ListBucketResult>${xml}</ListBucketResult>`,
  });

  it("has the keys of its objects in any spelling of XML, and no others", async () => {
    const { bucket } = await bucketThatAnswers(
      pageOf(`
        <Contents><Key><![CDATA[teams/a&b]]></Key></Contents>
        <!-- <Contents><Key>teams/comment</Key></Contents> -->
        <Contents><Tag><Key>teams/tag</Key></Tag><Key xml:space="preserve">teams/007 </Key ></Contents>`),
    );
    expect(await bucket.list(TEAMS)).toEqual(["teams/a&b", "teams/007 "]);
  });

  it("fails if each empty page leads to another", async () => {
    let pageCount = 0;
    const get = async () => Buffer.from(listing([], String(++pageCount)).body);
    const lister = new Lister([{ root: "", prefix: "" }], get);
    await expect(lister.list(TEAMS)).rejects.toThrow("its listing never ends");
  });

  it("fails if the server ignores where it should begin", async () => {
    const { bucket } = await bucketThatAnswers(listing(["teams/a"]));
    await expect(bucket.list({ ...TEAMS, after: "teams/a" })).rejects.toThrow("its listing never ends");
  });

  it("is read again if half of it is missing", async () => {
    const whole = listing(["teams/a"]);
    const half = { ...whole, body: whole.body.slice(0, whole.body.length / 2) };
    const { bucket } = await bucketThatAnswers(half, whole);
    expect(await bucket.list(TEAMS)).toEqual(["teams/a"]);
  });

  it.each([
    ["is truncated without a token", listing([], ""), "its listing is incomplete"],
    ["repeats its token", listing([], "a"), "its listing never ends"],
    ["has keys that were not asked for", listing(["other/a"]), "it does not answer like S3"],
    ["is a web page", { status: 200, body: "<html></html>" }, "it does not answer like S3"],
    ["has an object without a key", pageOf("<Contents/>"), "it does not answer like S3"],
    ["has an invalid character", listing(["teams/&#x110000;"]), "it does not answer like S3"],
    ["is nested without end", pageOf("<a>".repeat(50_000)), "it does not answer like S3"],
    ["is huge", pageOf(" ".repeat(4 << 20)), "its answer is too large"],
    [
      "defines an entity",
      { status: 200, body: `<!DOCTYPE a [<!ENTITY b "c">]>${String(listing(["teams/&b;"]).body)}` },
      "it does not answer like S3",
    ],
  ])("fails if it %s", async (_, answer, text) => {
    const { bucket } = await bucketThatAnswers(answer);
    await expect(bucket.list(TEAMS)).rejects.toMatchObject({
      message: expect.stringContaining(text),
      details: { engine: "bucket" },
    });
  });
});

describe("the URL of a bucket", () => {
  const ALL_BUCKETS = { status: 200, body: "<ListAllMyBucketsResult></ListAllMyBucketsResult>" };

  /** A server whose bucket is at `/` is what a client sees of a virtual host. */
  it.each([
    { path: "/keeper", root: "/keeper", prefix: "", otherwise: ALL_BUCKETS },
    { path: "/keeper/a/b.c/", root: "/keeper", prefix: "a/b.c/", otherwise: ALL_BUCKETS },
    { path: "", root: "/", prefix: "", otherwise: DONE },
    { path: "/a", root: "/", prefix: "a/", otherwise: refusal(404, "NoSuchKey") },
    { path: "/a/b", root: "/", prefix: "a/b/", otherwise: refusal(403, "AccessDenied") },
    { path: "/a", root: "/", prefix: "a/", otherwise: refusal(501, "NotImplemented") },
    { path: "/teams", root: "/teams", prefix: "", otherwise: ALL_BUCKETS },
  ])("may end in '$path' if the bucket is at $root", async ({ path, root, prefix, otherwise }) => {
    const stored = [`${prefix}teams/1`, `${prefix}teams/2`, "z/teams/3"];
    const { url, requests } = await serve((request) => {
      const { pathname, searchParams: query } = urlOf(request);
      if (request.method === "PUT") return DONE;
      if (pathname !== root) return otherwise;
      const later = stored.filter((key) => key > (query.get("start-after") ?? ""));
      return listing(later.filter((key) => key.startsWith(query.get("prefix")!)));
    });
    const bucket = new S3Bucket(url + path, KEYS);
    expect(await bucket.list(TEAMS)).toEqual(["teams/1", "teams/2"]);

    requests.length = 0;
    expect(await bucket.list({ ...TEAMS, after: "teams/1" })).toEqual(["teams/2"]);
    await bucket.put("teams/4", BYTES);
    const paths = requests.map((request) => urlOf(request).pathname);
    expect(paths).toEqual([root, `${root.replace(/\/$/, "")}/${prefix}teams/4`]);
  });

  it("is not blamed for a key that may not list, and is used again once it may", async () => {
    const { bucket, requests } = await bucketThatAnswers(
      refusal(403, "AccessDenied"),
      ALL_BUCKETS,
      listing([]),
    );
    await expect(bucket.list(TEAMS)).rejects.toThrow("(AccessDenied): let its key list");
    expect(await bucket.list(TEAMS)).toEqual([]);
    expect(urlOf(requests.at(-1)!).pathname).toBe("/keeper");
  });

  it("must not lead into a folder of another keeper", async () => {
    const { url } = await serve((request) =>
      urlOf(request).pathname === "/terms" ? refusal(404, "NoSuchKey") : listing([]),
    );
    for (const path of ["/keeper/terms", "/keeper/a/teams/b", "/terms"])
      await expect(new S3Bucket(url + path, KEYS).list(TEAMS)).rejects.toThrow("choose another prefix");
  });

  it("must name a bucket if its host does not", async () => {
    const { url } = await serve(() => ALL_BUCKETS);
    await expect(new S3Bucket(url, KEYS).list(TEAMS)).rejects.toThrow("add the name of the bucket");
  });

  it.each(["/a/../b", "/a/.", "/a//b", "/a%2Fb", "/a b", "/a?b", "/a#b", "\\a"])(
    "must not end in %s",
    (path) => {
      expect(() => new S3Bucket(`http://127.0.0.1${path}`, KEYS)).toThrow("needs a URL like");
    },
  );
});

it.each([
  [{ accessKeyId: "" }, "check AWS_ACCESS_KEY_ID"],
  [{ sessionToken: "a\nb" }, "check AWS_SESSION_TOKEN"],
  [{ region: '"eu-west-1"' }, "set AWS_REGION"],
])("keys with %j are refused before any request", (wrong, advice) => {
  expect(() => new S3Bucket("http://127.0.0.1/keeper", { ...KEYS, ...wrong })).toThrow(advice);
});

describe("temporary keys", () => {
  const temporary = (sessionToken: string) => ({ ...KEYS, sessionToken });
  const tokenOf = ({ headers }: S3Request) => headers["x-amz-security-token"];
  const acceptNew = (request: S3Request) =>
    tokenOf(request) === "new" ? DONE : refusal(400, "ExpiredToken");

  it("are renewed when they expire, and no request fails", async () => {
    const { url, requests } = await serve(acceptNew);
    const bucket = new S3Bucket(url, temporary("old"), () => temporary("new"));
    await Promise.all([bucket.put("a", BYTES), bucket.put("b", BYTES)]);
    requests.length = 0;
    await bucket.put("c", BYTES);
    expect(requests.map(tokenOf)).toEqual(["new"]);
  });

  it("fail with the reason until there are valid ones", async () => {
    const { url, requests } = await serve(acceptNew);
    let renew = () => temporary("old");
    const bucket = new S3Bucket(url, temporary("old"), () => renew());
    await expect(bucket.put("a", BYTES)).rejects.toThrow("(ExpiredToken): renew its temporary keys");
    expect(requests).toHaveLength(1);

    renew = () => temporary(`wrong ${requests.length}`);
    await expect(bucket.put("a", BYTES)).rejects.toThrow("ExpiredToken");
    expect(requests).toHaveLength(3);

    renew = () => {
      throw new Error("the file is gone");
    };
    await expect(bucket.put("a", BYTES)).rejects.toMatchObject({
      message: expect.stringMatching(/ExpiredToken.*the file is gone/),
      details: { engine: "bucket" },
    });

    renew = () => temporary("new");
    await bucket.put("a", BYTES);
  });
});
