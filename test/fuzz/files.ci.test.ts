import fc from "fast-check";
import { expect, it } from "vitest";
import { decodeRequest, encodeRequest } from "../../packages/files/src/wire/protocol.ts";
import { FILE_BYTES_MAX, sha256, toHex, utf8 } from "../../packages/model/src/index.ts";
import { fuzzRuns, mutateBytes } from "../../packages/proof/testkit/src/mutate-bytes.ts";

it("a peer's request for a file is rejected, or is within the largest file and keeps its meaning", () => {
  const hash = sha256(utf8("content"));
  const samples = [
    encodeRequest({ kind: "stamp" }),
    encodeRequest({ kind: "get", name: toHex(hash), bytes: 1000 }),
    encodeRequest({
      kind: "status",
      file: { hash, size: 5n << 20n },
      holds: true,
      keep: false,
      attest: true,
    }),
  ];
  fc.assert(
    fc.property(mutateBytes(samples), (bytes) => {
      const request = decodeRequest(bytes);
      if (request === undefined) return;
      if (request.kind !== "stamp")
        expect(request.kind === "get" ? request.bytes : request.file.size).toBeLessThanOrEqual(
          FILE_BYTES_MAX,
        );
      const again = request.kind === "status" ? { ...request, isOld: false } : request;
      expect(decodeRequest(encodeRequest(request))).toEqual(again);
    }),
    fuzzRuns(400),
  );
});
