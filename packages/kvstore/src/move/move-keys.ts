/** Plans a move of keys from a team's root into its data child. Core; no I/O. `moveRegister` has the rules. */
import { bytesKey } from "@lattice/model";
import type { Move, MovePlan, StateReader } from "@lattice/store";
import { contentFields, isSameContent } from "../content.ts";
import type { KvOp, KvWrite } from "../gen/lattice/kvstore/v1/kvstore.ts";
import { KEYS } from "../kv-op.ts";
import { HEAD_COUNT_MAX } from "../limits.ts";
import { inOps } from "../recreate.ts";
import type { Head } from "../registers/head.ts";
import { moveRegister } from "./move-register.ts";
import { readHeads } from "../registers/read-registers.ts";
import { readRegisters } from "../registers/register-tables.ts";

export function moveKeys(move: Move<KvOp>): MovePlan<KvOp> {
  const keys = new Map<string, { key: Uint8Array; isCut: boolean }>();
  for (const { payload, kind } of move.ops)
    for (const { key } of payload.writes)
      if (kind === "cut" || !keys.has(bytesKey(key))) keys.set(bytesKey(key), { key, isCut: kind === "cut" });

  const copies: KvWrite[][] = [];
  const repairs: KvWrite[][] = [];
  for (const { key, isCut } of keys.values()) {
    const register = { inRoot: headsOf(move.root, key), inChild: headsOf(move.child, key), isCut, isAlike };
    const writes = moveRegister(register, move);
    (writes[0]?.isRepair === true ? repairs : copies).push(
      writes.map((write) => ({ key, ...contentFields(write), supersedes: write.supersedes })),
    );
  }
  return { copies: [...inOps(copies)], repairs: [...inOps(repairs)] };
}

function headsOf(read: StateReader, key: Uint8Array): readonly Head[] {
  return readHeads(readRegisters(read, KEYS), key, HEAD_COUNT_MAX);
}

function isAlike(one: Head, other: Head): boolean {
  return one.file && other.file ? one.file.size === other.file.size : isSameContent(one, other);
}
