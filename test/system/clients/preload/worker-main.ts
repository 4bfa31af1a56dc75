/** A Worker that is sent the path of a database, and passes its own location through the queue. */
const scope = globalThis as unknown as EventTarget & {
  readonly location: URL;
  readonly postMessage: (message: unknown, transfer: []) => void;
};

async function answer(path: string): Promise<void> {
  const kv = await Deno.openKv(path);
  await kv.enqueue(scope.location.href);
  let received: unknown;
  await kv.listenQueue((message) => {
    received = message;
    kv.close();
  });
  scope.postMessage(received, []);
}

scope.addEventListener('message', (event) => void answer(String((event as MessageEvent).data)));
