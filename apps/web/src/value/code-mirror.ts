/**
 * Mounts CodeMirror in a shadow root. There it adopts style sheets; in the document it would add a `<style>`, which the
 * page's security policy forbids. No key is bound to Tab, so Tab leaves the editor.
 */
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { json } from "@codemirror/lang-json";
import { HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { unifiedMergeView } from "@codemirror/merge";
import { EditorState, type Extension } from "@codemirror/state";
import { Decoration, EditorView, highlightSpecialChars, keymap } from "@codemirror/view";
import { tags } from "@lezer/highlight";

const THEME = EditorView.theme({
  "&": { maxHeight: "var(--value-height)", color: "var(--text)" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { overflow: "auto", fontFamily: "var(--mono)", lineHeight: "1.6" },
  ".cm-content": {
    minHeight: "var(--code-height, 0)",
    padding: "var(--space-2) 0",
    caretColor: "var(--text)",
  },
  ".cm-line, .cm-deletedChunk": { padding: "0 var(--space-3)" },
  ".cm-specialChar": { color: "var(--bad)" },
  "&.cm-merge-b .cm-changedLine": {
    background: "none",
    boxShadow: "inset 3px 0 var(--good)",
  },
  "&.cm-merge-b .cm-deletedChunk": { background: "none", boxShadow: "inset 3px 0 var(--bad)" },
  "&.cm-merge-b .cm-changedText": {
    background: "var(--good-soft)",
    color: "var(--good)",
    textDecoration: "underline",
  },
  "&.cm-merge-b .cm-deletedText, &.cm-merge-b .cm-deletedChunk .cm-deletedText": {
    background: "var(--bad-soft)",
    color: "var(--bad)",
    textDecoration: "line-through",
  },
  "&.cm-editor .cm-collapsedLines": { background: "var(--sunken)", color: "var(--muted)" },
});

const JSON_COLORS = HighlightStyle.define([
  { tag: tags.propertyName, color: "var(--muted)" },
  { tag: tags.string, color: "var(--accent-strong)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--hue-0)" },
]);

const AUTO_DIRECTION = Decoration.line({ attributes: { dir: "auto" } });

/** Each line runs in the direction of its own script. */
const LINE_DIRECTIONS = [
  EditorView.perLineTextDirection.of(true),
  EditorView.decorations.compute(["doc"], ({ doc }) => {
    const lines = [];
    let from = 0;
    for (const line of doc.iterLines()) {
      if (/[\u0590-\u08ff\ufb1d-\ufefc]/.test(line)) lines.push(AUTO_DIRECTION.range(from));
      from += line.length + 1;
    }
    return Decoration.set(lines);
  }),
];

interface CodeOptions {
  readonly label: string;
  readonly text: string;
}

interface EditorOptions extends CodeOptions {
  readonly onChange: (text: string) => void;
  readonly onSubmit: () => void;
}

export interface Editor {
  readonly view: EditorView;
  readonly setText: (text: string) => void;
}

export function mountEditor(host: HTMLElement, options: EditorOptions): Editor {
  const { text, onChange, onSubmit } = options;
  // Text with only Windows line ends gets them on new lines too. In mixed text, a carriage return is a character.
  const lineEnd = text.includes("\r\n") && !/\r(?!\n)|(?<!\r)\n/.test(text) ? "\r\n" : "\n";
  const isMixed = lineEnd === "\n" && text.includes("\r");
  const read = ({ doc }: EditorState): string => doc.sliceString(0, doc.length, lineEnd);
  const submit = (): boolean => {
    onSubmit();
    return true;
  };
  const view = mount(host, options, [
    isMixed ? EditorState.lineSeparator.of("\n") : [],
    looksLikeJson(text) ? [json(), syntaxHighlighting(JSON_COLORS)] : [],
    history(),
    keymap.of([{ key: "Mod-Enter", run: submit }, ...defaultKeymap, ...historyKeymap]),
    EditorView.updateListener.of(({ docChanged, state }) => docChanged && onChange(read(state))),
  ]);
  const setText = (insert: string): void => {
    if (insert !== read(view.state))
      view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert } });
  };
  return { view, setText };
}

export function mountDiff(host: HTMLElement, options: CodeOptions & { readonly before: string }): EditorView {
  return mount(host, options, [
    EditorState.readOnly.of(true),
    EditorView.editable.of(false),
    unifiedMergeView({
      original: options.before,
      mergeControls: false,
      gutter: false,
      collapseUnchanged: { margin: 4, minSize: 12 },
      diffConfig: { scanLimit: 5_000, timeout: 200 },
    }),
  ]);
}

function mount(host: HTMLElement, { label, text }: CodeOptions, extensions: Extension): EditorView {
  const root = host.shadowRoot ?? host.attachShadow({ mode: "open" });
  return new EditorView({
    root,
    parent: root,
    doc: text,
    extensions: [
      extensions,
      THEME,
      looksLikeJson(text) ? [] : LINE_DIRECTIONS,
      EditorView.lineWrapping,
      highlightSpecialChars({ addSpecialChars: /[\u202a-\u202c\u2068]/ }),
      EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" }),
    ],
  });
}

function looksLikeJson(text: string): boolean {
  return /^\s*(?:\{\s*["}]|\[\s*["{[\]\d])/.test(text);
}
