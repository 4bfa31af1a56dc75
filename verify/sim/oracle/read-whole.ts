import { ViewEndedError, type KvStateMachine, type ReadView } from '../../../storage/index.ts';

/**
 * Runs a checker's scan on one view of a node's state. A simulated node lets views pin so little memory that any
 * checkpoint may end the view; the scan then starts again. The caller limits the time.
 */
export async function readWhole<T>(
  machine: Pick<KvStateMachine, 'openView'>,
  read: (view: ReadView) => Promise<T>,
): Promise<T> {
  for (;;) {
    const view = machine.openView();
    try {
      return await read(view);
    } catch (error) {
      if (!(error instanceof ViewEndedError)) throw error;
    } finally {
      view.close();
    }
  }
}
