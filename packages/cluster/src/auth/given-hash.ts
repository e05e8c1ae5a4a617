/** Reads the field `hashedPassword` of a request. Clients use it to keep a password to themselves. */
import { EtcdError, GrpcCode } from "@lattice/etcd-proto";
import { BCRYPT_HASH } from "./passwords.ts";

/** As in etcd, the field is a bcrypt hash in base64. Throws an `EtcdError` if it is not. */
export function givenHash(hashedPassword: string): string {
  const hash = Buffer.from(hashedPassword, "base64").toString("latin1");
  if (BCRYPT_HASH.test(hash)) return hash;
  throw new EtcdError(GrpcCode.INVALID_ARGUMENT, "auth: hashedPassword must be a bcrypt hash in base64");
}
