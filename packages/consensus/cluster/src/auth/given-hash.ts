/** Reads the field `hashedPassword` of a request. Clients use it to keep a password to themselves. */
import { EtcdError, GrpcCode } from "@lattice/etcd-proto";
import { GIVEN_BCRYPT_COST_MAX } from "./limits.ts";
import { BCRYPT_HASH } from "./passwords.ts";

/** As in etcd, the field is a bcrypt hash in base64. Throws an `EtcdError` if it is not, or costs too much. */
export function givenHash(hashedPassword: string): string {
  const hash = Buffer.from(hashedPassword, "base64").toString("latin1");
  const cost = BCRYPT_HASH.exec(hash)?.[1];
  if (cost === undefined) refuse("hashedPassword must be a bcrypt hash in base64");
  if (Number(cost) > GIVEN_BCRYPT_COST_MAX)
    refuse(`the cost of hashedPassword is too high; use at most ${GIVEN_BCRYPT_COST_MAX}`);
  return hash;
}

function refuse(why: string): never {
  throw new EtcdError(GrpcCode.INVALID_ARGUMENT, `auth: ${why}`);
}
