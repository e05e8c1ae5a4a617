/** The service through which an importer writes into the cluster. */
import { EtcdError, GrpcCode } from "@lattice/etcd-proto";
import type { CallContext } from "@lattice/grpc-front";
import { ELEMENT_COUNT_MAX } from "@lattice/proto";
import { GetImportRequest, Import, ImportState, ImportStep } from "../../gen/lattice/cluster/v1/import.ts";
import { META_TABLE } from "../../machine/meta-rows.ts";
import { RequestKind } from "../../machine/request.ts";
import type { MemberParts } from "../../member/member-parts.ts";
import type { ServiceMethods } from "../../services/member-port.ts";
import { asGrpcError, decodeMessage, unaryMethod } from "../../services/unary-method.ts";
import { readImport } from "./import-rows.ts";

type Parts = Pick<MemberParts, "machine" | "port" | "gate" | "space">;

export function* importService(parts: Parts): ServiceMethods {
  const response = ImportState;
  yield [
    `/${Import.typeName}/GetImport`,
    unaryMethod({ request: GetImportRequest, response, handle: (_, call) => stateOf(parts, call) }),
  ];
  const handle = (bytes: Uint8Array, call: CallContext): Promise<Uint8Array> =>
    advance(parts, bytes, call).then(
      (state) => response.toBinary(state),
      (error: unknown) => Promise.reject(asGrpcError(error)),
    );
  yield [`/${Import.typeName}/Advance`, { kind: "unary", handle }];
}

async function stateOf({ machine, port }: Parts, call: CallContext): Promise<ImportState> {
  port.admit(call);
  await port.readBarrier();
  return readImport(machine.storage.table(META_TABLE));
}

async function advance(
  { port, gate, space }: Parts,
  bytes: Uint8Array,
  call: CallContext,
): Promise<ImportState> {
  port.admit(call);
  await gate.admitAdministrator(call);
  // A step may have many elements, so only that of an administrator is decoded.
  const step = decodeMessage(ImportStep, bytes, ELEMENT_COUNT_MAX);
  const body = ImportStep.toBinary(step);
  if (step.action.oneofKind === "changes" || step.action.oneofKind === "stage") {
    // Asked first, because `check` would raise an alarm that an administrator has to disarm.
    if (!space.size.hasRoomFor(body.length))
      throw new EtcdError(GrpcCode.RESOURCE_EXHAUSTED, "lattice: over quota");
    space.check(body.length);
  }
  const done = await gate.asCaller(call, (user) =>
    port.propose({ kind: RequestKind.IMPORT, body, user, call }),
  );
  return done.response as ImportState;
}
