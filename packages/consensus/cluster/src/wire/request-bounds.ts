/** How many elements a request of etcd's services may have, in any encoding. They are counted before the login. */
import { etcdserverpb, EtcdError } from "@lattice/etcd-proto";
import { GrpcCode, GrpcError } from "@lattice/grpc-front";
import { ELEMENT_COUNT_MAX } from "@lattice/proto";
import { ELEMENTS_PER_TXN_OP, REQUEST_ELEMENTS_MAX, TXN_OPS_MAX } from "../limits.ts";

interface Named {
  readonly typeName: string;
}

export function elementsMaxOf(type: Named, txnOpsMax: number = TXN_OPS_MAX): number {
  return isTxn(type) ? Math.max(ELEMENT_COUNT_MAX, ELEMENTS_PER_TXN_OP * txnOpsMax) : REQUEST_ELEMENTS_MAX;
}

/** Takes the result of `binaryExcess` or `jsonExcess`. Throws `GrpcError` if there is one. */
export function refuseExcess(type: Named, excess: string | undefined): void {
  if (excess === undefined) return;
  const message = isTxn(type)
    ? EtcdError.of("tooManyOps").message
    : `the request has ${excess}: send less at once`;
  throw new GrpcError(GrpcCode.INVALID_ARGUMENT, message);
}

function isTxn({ typeName }: Named): boolean {
  return typeName === etcdserverpb.TxnRequest.typeName;
}
