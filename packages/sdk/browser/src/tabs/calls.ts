import { RemoteCalls } from "@lattice/handle";
import type { Handlers } from "../member/member.ts";

/** The open calls of one tab. */
export class Calls extends RemoteCalls<Handlers> {}
