import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { syntaxHighlighting } from '@codemirror/language';
import { EditorState } from '@codemirror/state';
import { EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { classHighlighter } from '@lezer/highlight';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { edits } from '../state/edits.ts';
import { styleNonce } from './nonce.ts';

interface Props {
  readonly text: string;
  readonly label: string;
  /** The text that counts as unchanged. Default: the first one. */
  readonly original?: string;
  /** Without it, the text is read-only. */
  readonly onChange?: ((text: string) => void) | undefined;
}

/** To type over a selection, Chromium would add inline styles, which the page's policy forbids. */
const replaceSelections = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    if (inputType !== 'insertText' || data === null || view.state.selection.main.empty) return false;
    view.dispatch(view.state.replaceSelection(data), { userEvent: 'input.type' });
    return true;
  },
});

/** YAML with colours. Tab leaves it, as in any other field. It reports changed text to `edits`. */
export function Editor({ text, label, original = text, onChange }: Props) {
  const parent = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(null);
  const latest = useRef({ text, onChange });
  latest.current = { text, onChange };
  const isEditable = onChange !== undefined;
  useLayoutEffect(() => {
    if (!parent.current) return;
    const isEdited = edits[parent.current.closest('dialog') ? 'dialog' : 'drawer'];
    const editor = new EditorView({
      parent: parent.current,
      doc: latest.current.text,
      extensions: [
        EditorView.cspNonce.of(styleNonce()),
        EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
        EditorView.editable.of(isEditable),
        EditorState.readOnly.of(!isEditable),
        EditorView.lineWrapping,
        EditorView.updateListener.of(({ docChanged, state }) => {
          if (!docChanged || !isEditable) return;
          const typed = state.doc.toString();
          isEdited.value = typed !== original;
          latest.current.onChange?.(typed);
        }),
        replaceSelections,
        lineNumbers(),
        highlightSpecialChars(),
        history(),
        isEditable ? keymap.of([...defaultKeymap, ...historyKeymap]) : [],
        yaml(),
        syntaxHighlighting(classHighlighter),
      ],
    });
    view.current = editor;
    if (isEditable) {
      editor.focus();
      isEdited.value = text !== original;
    }
    return () => {
      editor.destroy();
      if (isEditable) isEdited.value = false;
    };
  }, [label, isEditable]);
  useLayoutEffect(() => {
    const editor = view.current;
    if (editor && !isEditable && editor.state.doc.toString() !== text)
      editor.dispatch({ changes: { from: 0, to: editor.state.doc.length, insert: text } });
  }, [text, isEditable]);
  return <div class="editor" ref={parent} />;
}
