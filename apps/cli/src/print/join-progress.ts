import { counted } from "@lattice/model";
import { daemon } from "@lattice/proto";
import { escapeText } from "./text.ts";

export function joinedText({ name }: daemon.Store): string {
  return name === "" ? "joined the store" : `joined "${escapeText(name)}"`;
}

/** Returns an empty text for unknown stages. */
export function progressText({ stage, store, intentionCount }: daemon.JoinProgress): string {
  switch (stage) {
    case daemon.JoinProgress_Stage.CONNECTING:
      return "connecting";
    case daemon.JoinProgress_Stage.ADMITTED:
      return "admitted";
    case daemon.JoinProgress_Stage.SYNCING:
      return `syncing, ${counted(intentionCount, "write")} so far`;
    case daemon.JoinProgress_Stage.DONE:
      return `joined ${escapeText(store?.name ?? "")}, ${counted(intentionCount, "write")}`.replace(
        "joined ,",
        "joined,",
      );
    default:
      return "";
  }
}
