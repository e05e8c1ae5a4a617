/** PowerShell runs `$(…)` inside double quotes, and ends them at a typographic one. A backtick escapes each of these. */
const SPECIAL_IN_POWERSHELL = /[$`“”„]/g;

/**
 * Both cmd and PowerShell take double quotes, and read a doubled one as part of the word. No form of `$` suits both. This
 * one is right in PowerShell, and runs nothing in cmd.
 */
export function quote(word: string): string {
  if (/^[\w+:.\\/-]+$/.test(word)) return word;
  const escaped = word.replace(SPECIAL_IN_POWERSHELL, "`$&").replaceAll('"', '""');
  return `"${escaped.replace(/\\+$/, "$&$&")}"`;
}
