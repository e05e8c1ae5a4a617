import { checkName, type NodeName } from "../../../node-name.ts";
import { joinStore, type JoinChoices, type JoinParts, type JoinStep } from "./joining.ts";

export type JoinPorts = JoinParts & { readonly name: NodeName };

/** Throws at once if the name is invalid. */
export function startJoin(
  tokenText: string,
  { signal, name, sparesInvite, phrase, force, isNew }: JoinChoices,
  ports: JoinPorts,
): AsyncIterable<JoinStep> {
  if (name !== undefined) checkName(name, "node");
  const nodeName = name ?? ports.name.value;
  return joinStore(tokenText, { ...ports, nodeName, sparesInvite, phrase, force, isNew, signal });
}
