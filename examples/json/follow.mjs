/**
 * Follows a stream of the JSON API in a page, through restarts, dead links and expired tokens. Copy it into your page.
 * It reconnects after 30 s of silence: raise that time if an event can take longer to download.
 * Returns a function that ends the stream.
 *
 * @param {string} address
 * @param {(data: any) => void} onData
 * @param {(error: object) => void} onFailure
 * @param {() => Promise<string | null>} [getToken] Returns a new token, or null after a sign-out.
 */
export function follow(address, onData, onFailure, getToken) {
  const url = new URL(address, typeof location === 'undefined' ? undefined : location.href);
  const isFeed = /\/v2\/json\/(\w+)/.exec(url.pathname)?.[1] === 'changes';
  /** @type {EventSource | undefined} */ let events;
  /** @type {ReturnType<typeof setTimeout>} */ let timer;
  let position = '';
  let mayRenew = Boolean(getToken);
  let isStopped = false;
  const stop = () => {
    clearTimeout(timer);
    events?.close();
  };
  /** @param {number} ms */
  const openIn = (ms) => {
    clearTimeout(timer);
    timer = setTimeout(open, ms);
  };
  /** @param {MessageEvent} event */
  function receive({ type, data, lastEventId }) {
    openIn(30_000);
    mayRenew = Boolean(getToken);
    if (lastEventId < position) return; // a new EventSource may begin a watch with an older state
    position = lastEventId;
    if (type === 'message') onData(JSON.parse(data));
  }
  /** @param {object} refusal */
  async function renew(refusal) {
    mayRenew = false; // if the new token is refused too, give up
    const token = await getToken?.().catch(() => undefined);
    if (isStopped) return;
    if (token === null) onFailure(refusal);
    else if (token === undefined) timer = setTimeout(() => void renew(refusal), 2000);
    else {
      url.searchParams.set('access_token', token.trim());
      open();
    }
  }
  function open() {
    stop();
    if (isFeed && position) url.searchParams.set('since', position);
    events = new EventSource(url);
    events.addEventListener('message', receive);
    events.addEventListener('progress', receive);
    events.addEventListener('failure', ({ data }) => {
      const { error } = JSON.parse(data);
      if (error.retryable) return;
      stop();
      if (error.code === 'UNAUTHENTICATED' && mayRenew) void renew(error);
      else onFailure(error);
    });
    events.addEventListener('error', () => {
      if (events?.readyState === EventSource.CLOSED) openIn(1000);
    });
    openIn(30_000);
  }
  open();
  return () => {
    isStopped = true;
    stop();
  };
}
