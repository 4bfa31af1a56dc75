/**
 * Opens a dialog above the pages:
 *
 *   const open = useOpenDialog();
 *   <Button onClick={() => open((onClose) => <ImportDialog db={db} onClose={onClose} />)}>Import</Button>
 *
 * The dialog's props, and so its database, stay as they were at the click. The dialog stays open when its row, its list
 * or its whole page goes away. What must stay current in a dialog, the dialog reads itself. Opening a second dialog
 * replaces the first.
 */
import { createContext, Fragment, use, useCallback, useRef, useState } from 'react';
import type { ReactNode } from 'react';

type OpenDialog = (render: (onClose: () => void) => ReactNode) => void;

const OpenContext = createContext<OpenDialog | undefined>(undefined);

export function useOpenDialog(): OpenDialog {
  const open = use(OpenContext);
  if (open === undefined) throw new Error('dialogs open only within a DialogHost');
  return open;
}

export function DialogHost({ children }: { children: ReactNode }): ReactNode {
  const [shown, setShown] = useState<{ id: number; dialog: ReactNode }>();
  const lastId = useRef(0);
  const open = useCallback<OpenDialog>((render) => {
    const id = ++lastId.current;
    // The late response of a closed dialog must not close the next one.
    const onClose = (): void => setShown((latest) => (latest?.id === id ? undefined : latest));
    setShown({ id, dialog: render(onClose) });
  }, []);
  return (
    <OpenContext value={open}>
      {children}
      <Fragment key={shown?.id}>{shown?.dialog}</Fragment>
    </OpenContext>
  );
}
