// A shop for WebSessionsPageTest. Each argument is a site: the port for browsers, a colon, and the port of its node.

import { once } from 'node:events';
import { RedisStore } from 'connect-redis';
import express from 'express';
import session from 'express-session';
import { createClient } from 'redis';
import { withClockCookie } from './clock-cookie.js';

const secret = 'the same at all sites';
const cart = request => request.session.cart ?? 'cart:';

function add(request, response, next) {
  request.session.cart = `${cart(request)} ${request.query.item}`;
  next();
}

for (const [port, node] of process.argv.slice(2).map(site => site.split(':'))) {
  const db = await createClient({ url: `redis://127.0.0.1:${node}` }).on('error', console.warn).connect();
  const app = express();
  // The lines of the page.
  app.get('/cart', (request, response) => response.send(cart(request)));
  app.get('/add', add, (request, response) => response.send(cart(request)));
  app.get('/add-and-redirect', add, (request, response) => response.redirect('/cart'));
  app.get('/add-silently', add, (request, response) => response.end());
  await once(app.listen(port, '127.0.0.1'), 'listening');
}
console.log('the shop is open');
