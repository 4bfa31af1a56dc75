/** The page. It reads the leaderboard and the inbox straight from the cluster, and sends guesses to the backend. */
import { openKv } from 'kvorum/web';

const $ = (selector) => document.querySelector(selector);
/** Longer than the backend waits for the database. */
const requestMsMax = 30_000;
const retryMs = 1000;

/** The name that this tab shows. Each request has the name, so that the backend never acts for another player. */
let player;

// All tabs share one session, so each tab follows a sign-in or a sign-out in another.
const tabs = new BroadcastChannel('session');
tabs.addEventListener('message', () => location.reload());
// oxlint-disable-next-line unicorn/require-post-message-target-origin -- a channel takes no origin
const tellOtherTabs = () => tabs.postMessage('changed');

async function start() {
  const { name, endpoints } = await keepTrying(() => post('me'));
  $('#sign-in').hidden = name !== null;
  if (name === null) return;
  $('#player').textContent = player = name;
  $('#game').hidden = false;
  $('#number').focus();

  // The client calls `token` again before each token expires, and the live lists continue.
  const kv = await openKv({ endpoints, token: async () => (await post('token')).token });
  const inbox = { prefix: ['inbox', name] };
  onSubmit('#clear', async () => void (await kv.deleteRange(inbox)));

  // A live list waits out any outage, but only once the client has had a token.
  await keepTrying(() => kv.renewToken());
  kv.connection.subscribe((state) => {
    $('#connection').textContent =
      state === 'offline' ? 'Reconnecting… The lists may be out of date.' : '';
  });
  Promise.all([showLeaderboard(kv, name), showInbox(kv, inbox)]).catch((error) => {
    $('#stopped').textContent = `Live updates have stopped, so reload the page. (${error.message})`;
  });
}

/** Repeats a step without which the page cannot start. */
async function keepTrying(step) {
  for (;;) {
    try {
      const result = await step();
      $('#connection').textContent = '';
      return result;
    } catch {
      $('#connection').textContent = 'The game is not available. Trying again…';
      await new Promise((resolve) => setTimeout(resolve, retryMs));
    }
  }
}

async function showLeaderboard(kv, name) {
  const best = kv.watchList({ prefix: ['leaderboard'] }, { reverse: true, limit: 10 });
  for await (const entries of best) {
    const rows = entries.map(({ value }) => {
      const row = element('li', element('bdi', value.name), ' ', element('strong', value.points));
      row.ariaCurrent = value.name === name;
      return row;
    });
    showRows('#leaderboard', rows);
  }
}

async function showInbox(kv, inbox) {
  for await (const entries of kv.watchList(inbox, { reverse: true, limit: 10 })) {
    const rows = entries.map(({ value }) => element('li', value));
    showRows('#inbox', rows);
  }
}

/** Until its first rows arrive, a list says that it is loading, and not that it is empty. */
function showRows(selector, rows) {
  $(selector).replaceChildren(...rows);
  $(selector).ariaBusy = false;
}

onSubmit('#sign-in', async (fields) => {
  await post('sign-in', fields);
  tellOtherTabs();
  await start();
});

onSubmit('#sign-out', async () => {
  await post('sign-out');
  tellOtherTabs();
  location.reload();
});

onSubmit('#guess', async ({ number }) => {
  const { round, verdict } = await post('guess', { number: Number(number) });
  $('#number').select();
  return `Round ${round}: ${number} is ${verdict}.`;
});

start().catch(showError);

async function post(path, body = {}) {
  const response = await fetch(`/api/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ player, ...body }),
    signal: AbortSignal.timeout(requestMsMax),
  }).catch(throwNoResponse);
  // The session has ended, or is another player's.
  if (response.status === 401) location.reload();
  const result = await response.json().catch(throwNoResponse);
  if (!response.ok) throw new Error(result.error);
  return result;
}

function throwNoResponse(cause) {
  throw new Error('The server did not respond. The request may have taken effect.', { cause });
}

/** The form says that it waits, and then shows the text that `action` returns. It ignores a second click meanwhile. */
function onSubmit(selector, action) {
  const output = $(`${selector} output`);
  let running;
  $(selector).addEventListener('submit', (event) => {
    event.preventDefault();
    $('#error').textContent = '';
    output.textContent = 'Waiting…';
    running ??= action(Object.fromEntries(new FormData(event.target)))
      .catch(showError)
      .then((text = '') => (output.textContent = text))
      .finally(() => (running = undefined));
  });
}

/** `append` never parses HTML, so a player's text stays text. */
function element(tag, ...children) {
  const node = document.createElement(tag);
  node.append(...children);
  return node;
}

function showError(error) {
  $('#error').textContent = error.message;
}
