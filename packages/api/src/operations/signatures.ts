/** The names of the operations, and their messages in `daemon.proto`. The types of apps import this file, so it names no node. */
import type { NodeServiceClient, StoreServiceClient } from "@lattice/proto";

export interface Topics {
  members:
    | "setRole"
    | "revoke"
    | "revokeDevice"
    | "handOver"
    | "readmit"
    | "keepWrites"
    | "leave"
    | "leaveAsPerson";
  invites: "invite" | "addDevice" | "listInvites" | "uninvite" | "link";
  keepers: "addKeeper" | "removeKeeper" | "listKeepers" | "setPush";
  notices: "notify";
  circles: "listCircles" | "setCirclePerson" | "unlockCircles";
  person: "newPhrase" | "createPerson" | "replacePhrase" | "renamePerson";
  account:
    | "createTeam"
    | "copyTeam"
    | "leaveTeam"
    | "destroyTeam"
    | "getAccount"
    | "saveAccount"
    | "joinAccount"
    | "recoverAccount"
    | "renewAccount"
    | "removeFromAccount"
    | "deleteAccount"
    | "showPhrase"
    | "confirmPhrase"
    | "linkDevice"
    | "awaitLink";
}

export type OperationName = Topics[keyof Topics];

type Methods = Omit<NodeServiceClient, "setName"> & Omit<StoreServiceClient, "setName">;

export type RequestOf<Name extends OperationName> = Parameters<Methods[Name]>[0];
export type ReplyOf<Name extends OperationName> = Awaited<ReturnType<Methods[Name]>["response"]>;
