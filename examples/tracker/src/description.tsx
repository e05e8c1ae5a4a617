import type { OpenText, RichText } from "@lattice/app";
import { useText } from "@lattice/react";
import { Collaboration } from "@tiptap/extension-collaboration";
import { CollaborationCaret } from "@tiptap/extension-collaboration-caret";
import { EditorContent, useEditor } from "@tiptap/react";
import { StarterKit } from "@tiptap/starter-kit";

export function Description({ field, canWrite }: { field: RichText; canWrite: boolean }) {
  const text = useText(field);
  return text && <Editor key={`${text.doc.guid} ${canWrite}`} text={text} canWrite={canWrite} />;
}

function Editor({ text, canWrite }: { text: OpenText; canWrite: boolean }) {
  const editor = useEditor({
    editable: canWrite,
    editorProps: { attributes: { role: "textbox", "aria-label": "Description", "aria-multiline": "true" } },
    extensions: [
      // Collaboration has its own undo, which leaves the edits of others alone. A trailing paragraph would be an edit by a reader.
      StarterKit.configure({ undoRedo: false, trailingNode: false }),
      Collaboration.configure({ document: text.doc }),
      CollaborationCaret.configure({ provider: text, user: text.awareness.getLocalState()?.["user"] }),
    ],
  });
  return <EditorContent editor={editor} />;
}
