// The image's health check: exits with 0 if the node in this container responds to the given path with status 200.
import http from 'node:http';
import https from 'node:https';

// The certificate need not name the loopback address, and the request carries no secret.
const target = { host: '127.0.0.1', port: 4512, path: process.argv[2], rejectUnauthorized: false };

function ask(protocol) {
  return new Promise((resolve, reject) => protocol.get(target, resolve).on('error', reject));
}

try {
  const response = await ask(https).catch(() => ask(http));
  // Docker keeps the output, which says why a node is not ready.
  for await (const chunk of response) process.stdout.write(chunk);
  process.exitCode = response.statusCode === 200 ? 0 : 1;
} catch (error) {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}
