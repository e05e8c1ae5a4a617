/**
 * The auth token of a user. It is requested before the first call, and again when the cluster no longer
 * accepts it.
 */
import { etcdErrorName, etcdserverpb } from "@lattice/etcd-proto";
import type { MetadataFields } from "./connection.ts";

export interface UserPassword {
  readonly name: string;
  readonly password: string;
}

const NO_METADATA: MetadataFields = {};

export class AuthToken {
  readonly #user: UserPassword | undefined;
  readonly #authenticate: (request: Uint8Array) => Promise<Uint8Array>;
  #metadata: Promise<MetadataFields> | undefined;

  /** `authenticate` sends the encoded request of etcd's `Authenticate`. */
  constructor(user: UserPassword | undefined, authenticate: (request: Uint8Array) => Promise<Uint8Array>) {
    this.#user = user;
    this.#authenticate = authenticate;
  }

  metadata(): Promise<MetadataFields> {
    if (this.#user === undefined) return Promise.resolve(NO_METADATA);
    this.#metadata ??= this.#draw(this.#user);
    this.#metadata.catch(() => (this.#metadata = undefined));
    return this.#metadata;
  }

  /** Whether the error means that the token is no longer valid. If so, the next call requests a new one. */
  isOutdatedBy(refusal: string): boolean {
    const name = etcdErrorName(refusal);
    const isAboutToken = name === "invalidAuthToken" || name === "authOldRevision";
    if (this.#user === undefined || !isAboutToken) return false;
    this.#metadata = undefined;
    return true;
  }

  async #draw(user: UserPassword): Promise<MetadataFields> {
    const request = etcdserverpb.AuthenticateRequest.toBinary(user);
    const { token } = etcdserverpb.AuthenticateResponse.fromBinary(await this.#authenticate(request));
    return { token };
  }
}
