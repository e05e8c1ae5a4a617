/** `#sealing` in browsers. */
export { scrypt } from "@noble/hashes/scrypt.js";
