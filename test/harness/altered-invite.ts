import {
  decodeInviteToken,
  encodeInviteToken,
  type InviteToken,
} from "../../packages/systemstore/src/index.ts";

export function alteredInvite(token: string, fields: Partial<InviteToken>): string {
  return encodeInviteToken({ ...decodeInviteToken(token), ...fields });
}
