/**
 * Makes control characters and characters that change the direction of text visible, because names and
 * messages come from other nodes.
 */
import { escapeCode } from "@lattice/model/internal/untrusted-text";

const UNSAFE = /[\u0000-\u001f\u007f-\u009f\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g;

export function shownText(text: string): string {
  return text.replace(UNSAFE, escapeCode);
}
