/** Follows the files of a certificate, so that a renewal needs no restart, as in etcd. */
import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { createSecureContext } from "node:tls";

export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** Returns a function that reads the files. While they are missing or do not match, it returns the last good pair. */
export function renewedPair(first: KeyPair, paths: KeyPair): () => KeyPair {
  let current = first;
  return () => {
    try {
      const cert = readFileSync(paths.cert, "utf8");
      if (cert === current.cert) return current;
      const pair = { cert, key: readFileSync(paths.key, "utf8") };
      // Node accepts empty texts, and a key of another type than the certificate's.
      if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(pair.key))) return current;
      createSecureContext(pair);
      current = pair;
    } catch {
      // The two files are rarely replaced at the same moment.
    }
    return current;
  };
}
