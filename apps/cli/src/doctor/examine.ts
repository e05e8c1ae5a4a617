/** Runs all checks of `node doctor`: first those that need no node, then the node and its stores. */
import type { Context } from "../line/context.ts";
import { examineMachine } from "./machine.ts";
import { examineNode } from "./node.ts";
import type { Finding } from "@lattice/model/internal/finding";

export async function examine(context: Context): Promise<readonly Finding<string>[]> {
  return [...examineMachine(context.session.options.dataDirectory), ...(await examineNode(context))];
}
