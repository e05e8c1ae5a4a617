/** Reads the XML of an S3 server. The parser expands no entity that a document defines, and fetches nothing. */
import { parseXml, XmlElement, XmlText } from "@rgrove/parse-xml";

/** Returns undefined unless the bytes are a whole, well-formed document. */
export function rootOf(body: Uint8Array): XmlElement | undefined {
  try {
    // A server may send spaces first, to keep the connection open while it works.
    return parseXml(new TextDecoder().decode(body).trimStart()).root ?? undefined;
  } catch {
    // The parser's error quotes the answer, which may repeat a key of the request. Deep nesting also ends here.
    return undefined;
  }
}

export function childrenOf(parent: XmlElement, name: string): XmlElement[] {
  return parent.children
    .filter((child) => child instanceof XmlElement)
    .filter((child) => child.name === name);
}

/** Returns the text of the first child with this name, or an empty one if there is no such child. */
export function textOf(parent: XmlElement, name: string): string {
  const children = childrenOf(parent, name)[0]?.children ?? [];
  return children.map((child) => (child instanceof XmlText ? child.text : "")).join("");
}
