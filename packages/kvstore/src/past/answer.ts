/** Answers `get` and `inspect` for an earlier time without a replay of the log. */
import type { PastQuery, QueryContext } from "@lattice/store";
import { checkKey } from "../check-request.ts";
import { areEqual } from "../choose-head.ts";
import { contentFields, REMOVAL } from "../content.ts";
import type { GetReply, GetRequest, InspectReply, KvOp } from "../gen/lattice/kvstore/v1/kvstore.ts";
import { headMessage } from "../queries.ts";
import { headsAt } from "./heads-at.ts";

export async function answer(
  context: QueryContext<KvOp>,
  { name, request, until }: PastQuery,
): Promise<GetReply | InspectReply | undefined> {
  if (name !== "get" && name !== "inspect") return undefined;
  const { key } = request as GetRequest;
  checkKey(key);
  const heads = await headsAt(context, { key, until });
  if (heads === undefined) return undefined;
  const shown = heads.find(({ value }) => value !== undefined) ?? heads[0];
  const conflicted = !areEqual(heads);
  if (name === "get") return { ...contentFields(shown ?? REMOVAL), conflicted };
  const others = conflicted ? heads.filter((head) => head !== shown) : [];
  return { heads: shown === undefined ? [] : [shown, ...others].map(headMessage) };
}
