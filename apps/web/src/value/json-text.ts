/** Formats JSON by its tokens. `JSON.parse` would round big numbers, reorder fields and drop repeated ones. */

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s{}[\],:"]+/g;
/** Indentation grows with the square of the depth. */
const DEPTH_MAX = 64;

/** Returns undefined unless the text is a JSON object or array. */
export function jsonTokens(text: string): readonly string[] | undefined {
  if (!/^\s*[{[]/.test(text) || !isValidJson(text)) return undefined;
  const tokens = text.match(TOKEN)!;
  let depth = 0;
  for (const token of tokens) if ((depth += depthStep(token)) > DEPTH_MAX) return undefined;
  return tokens;
}

export function depthStep(token: string | undefined): number {
  return token === "{" || token === "[" ? 1 : token === "}" || token === "]" ? -1 : 0;
}

/** Returns the tokens with white space between them. */
export function layOut(tokens: readonly string[], indent = "  "): readonly string[] {
  const parts: string[] = [];
  let depth = 0;
  for (const [at, token] of tokens.entries()) {
    const before = tokens[at - 1];
    const isFirst = depthStep(before) > 0;
    const isEnd = depthStep(token) < 0;
    if (isEnd) depth--;
    if (before === "," || isFirst !== isEnd) parts.push(`\n${indent.repeat(depth)}`);
    else if (before === ":") parts.push(" ");
    parts.push(token);
    if (depthStep(token) > 0) depth++;
  }
  return parts;
}

/** Changes only white space, and keeps the line ends. Returns other text unchanged. */
export function formatJson(text: string, indent?: string): string {
  const tokens = jsonTokens(text);
  if (tokens === undefined) return text;
  const formatted = layOut(tokens, indent).join("") + (text.endsWith("\n") ? "\n" : "");
  return text.includes("\r\n") ? formatted.replaceAll("\n", "\r\n") : formatted;
}

function isValidJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    // The answer is all that callers need.
    return false;
  }
}
