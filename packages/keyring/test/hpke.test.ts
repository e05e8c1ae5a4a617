import { fromHex, toHex } from "@lattice/model";
import { expect, it } from "vitest";
import { deriveKeyPair, open, seal } from "../src/hpke.ts";

const hex = (text: string): Uint8Array => fromHex(text)!;

it("HPKE gives the bytes of RFC 9180, A.2.1", () => {
  const recipient = deriveKeyPair(hex("1ac01f181fdf9f352797655161c58b75c656a6cc2716dcb66372da835542e1df"));
  expect(toHex(recipient.publicKey)).toBe("4310ee97d88cc1f088a5576c77ab0cf5c3ac797f3d95139c6c84b5429c59662a");
  const binding = { info: hex("4f6465206f6e2061204772656369616e2055726e"), aad: hex("436f756e742d30") };
  const entropy = hex("909a9b35d3dc4713a5e72a4da274b55d3d3821a37e5d099e74a647db583a904b");
  const message = hex("4265617574792069732074727574682c20747275746820626561757479");
  const sealed = seal(recipient.publicKey, message, { ...binding, entropy });
  expect(toHex(sealed)).toBe(
    "1afa08d3dec047a643885163f1180476fa7ddb54c6a8029ea33f95796bf2ac4a" +
      "1c5250d8034ec2b784ba2cfd69dbdb8af406cfe3ff938e131f0def8c8b60b4db21993c62ce81883d2dd1b51a28",
  );
  expect(open(recipient, sealed, binding)).toEqual(message);
  expect(open(recipient, sealed, { info: binding.info })).toBeUndefined();
  expect(open(recipient, new Uint8Array(5), binding)).toBeUndefined();
});
