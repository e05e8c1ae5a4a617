/** Lists the keys of a bucket. Its first listing also finds out whether the URL's host or its path names the bucket. */
import type { Bucket } from "../engines/engines.ts";
import { EMPTY_PAGES_MAX, LISTING_KEYS_MAX } from "../limits.ts";
import { checkPrefix, type Scope } from "./bucket-url.ts";
import { parseListing } from "./listing.ts";
import { withRetries } from "./retries.ts";
import { S3Failure, TOO_MANY_REQUESTS } from "./s3-failure.ts";

type Range = Parameters<Bucket["list"]>[0];
type Get = (url: string) => Promise<Uint8Array>;

const NOT_IMPLEMENTED = 501;

export class Lister {
  /** The ways to read the URL. Only one is left once the server has answered with a listing. */
  #scopes: readonly Scope[];
  readonly #get: Get;

  constructor(scopes: readonly Scope[], get: Get) {
    this.#scopes = scopes;
    this.#get = get;
  }

  async list(range: Range): Promise<string[]> {
    const [scope, virtualHost] = this.#scopes;
    try {
      return await this.#listIn(scope!, range);
    } catch (error) {
      // A virtual host takes that request for the read of an object, and providers refuse it in different ways.
      const failure = S3Failure.from(error);
      const isRefused =
        failure.status !== undefined && (failure.status < 500 || failure.status === NOT_IMPLEMENTED);
      if (virtualHost === undefined || !isRefused || failure.status === TOO_MANY_REQUESTS) throw error;
      return await this.#listIn(virtualHost, range).catch((laterError: unknown) => {
        // Only a missing object shows that the second reading was the right one.
        throw failure.isNoSuchKey ? laterError : error;
      });
    }
  }

  /** A server may send empty pages before the end, but for the caller an empty page is the end. So this skips them. */
  async #listIn(scope: Scope, range: Range): Promise<string[]> {
    checkPrefix(scope);
    const prefix = scope.prefix + range.prefix;
    const query = new URLSearchParams({ "list-type": "2", "max-keys": String(LISTING_KEYS_MAX), prefix });
    if (range.after !== undefined) query.set("start-after", scope.prefix + range.after);

    const usedTokens = new Set<string>();
    for (;;) {
      const url = `${scope.root}?${query.toString()}`;
      const { keys, nextToken } = await withRetries(async () => parseListing(await this.#get(url), prefix));
      this.#scopes = [scope];
      if (keys.some((key) => key === query.get("start-after"))) throw new S3Failure("its listing never ends");
      if (nextToken === undefined) return keys.map((key) => key.slice(scope.prefix.length));

      if (usedTokens.has(nextToken) || usedTokens.size === EMPTY_PAGES_MAX)
        throw new S3Failure("its listing never ends");
      usedTokens.add(nextToken);
      query.set("continuation-token", nextToken);
    }
  }
}
