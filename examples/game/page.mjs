/** The page. It reads the leaderboard and the inbox straight from the cluster, and sends guesses to the backend. */
import { openKv } from 'kvorum/web';

const $ = (selector) => document.querySelector(selector);

async function start() {
  const { name, endpoints } = await post('me');
  $('#sign-in').hidden = name !== null;
  if (name === null) return;
  $('#player').textContent = name;
  $('#game').hidden = false;
  $('#number').focus();

  // The client calls `token` again before each token expires, and the live lists continue.
  const token = async () => (await post('token')).token;
  const kv = await openKv({ endpoints, token });
  Promise.all([showLeaderboard(kv, name), showInbox(kv, name)]).catch((error) => {
    $('#stopped').textContent = `Live updates have stopped, so reload the page. (${error.message})`;
  });
}

async function showLeaderboard(kv, name) {
  const best = kv.watchList({ prefix: ['leaderboard'] }, { reverse: true, limit: 10 });
  for await (const entries of best) {
    const rows = entries.map(({ value }) => {
      const row = element('li', element('bdi', value.name), ' ', element('strong', value.points));
      row.ariaCurrent = value.name === name;
      return row;
    });
    $('#leaderboard').replaceChildren(...rows);
  }
}

async function showInbox(kv, name) {
  const inbox = { prefix: ['inbox', name] };
  onSubmit('#clear', () => kv.deleteRange(inbox));
  for await (const entries of kv.watchList(inbox, { reverse: true, limit: 10 }))
    $('#inbox').replaceChildren(...entries.map(({ value }) => element('li', value)));
}

onSubmit('#sign-in', async (fields) => {
  await post('sign-in', fields);
  await start();
});

onSubmit('#sign-out', async () => {
  await post('sign-out');
  location.reload();
});

onSubmit('#guess', async ({ number }) => {
  const { round, verdict } = await post('guess', { number: Number(number) });
  $('#verdict').textContent = `Round ${round}: ${number} is ${verdict}.`;
  $('#number').select();
});

start().catch(showError);

async function post(path, body = {}) {
  const response = await fetch(`/api/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  // The session has ended, so go back to the sign-in form.
  if (response.status === 401) location.reload();
  const result = await response.json();
  if (!response.ok) throw new Error(result.error);
  return result;
}

/** Ignores a form while its last submission runs, as after a double click. */
function onSubmit(selector, action) {
  let running;
  $(selector).addEventListener('submit', (event) => {
    event.preventDefault();
    $('#error').textContent = '';
    running ??= action(Object.fromEntries(new FormData(event.target)))
      .catch(showError)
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
