// Signs on, shows the page that the address names, and keeps it current.
//
// A page is a list of sections. A section has a `title`, the names of its `reports`, and either
// `render(...reports)`, which returns its content, or `draw(element, ...reports)`. It may have
// `controls`, and the `seconds` between two refreshes. The address `#PAGE/A/B` passes a page the texts.

import activity from './activity.js';
import { call, context, hasToken, signOff, signOn } from './api.js';
import backups from './backups.js';
import databases from './databases.js';
import { byId, el, note, update } from './dom.js';
import failovers from './failovers.js';
import { healthBanner, silenceBanner } from './health.js';
import nodes from './nodes.js';
import overview from './overview.js';
import statement from './statement.js';

const PAGES = new Map(Object.entries({ overview, failovers, activity, databases, nodes, backups, statement }));

/** Rises whenever the page changes, which ends the refreshing of the page before. */
let generation = 0;

async function keepCurrent(reports, show, showError, seconds = 2) {
  const own = generation;
  for (let isFirst = true; own === generation; isFirst = false) {
    const isWanted = () => own === generation && (isFirst || !(document.hidden || byId('paused').checked));
    try {
      const results = isWanted() && await Promise.all(reports.map((name) => call(name)));
      if (results && isWanted()) show(...results);
    } catch (error) {
      if (own !== generation) return;
      if (error.status === 401) showSignOn(error.message);
      else showError(error);
    }
    await new Promise((resolve) => setTimeout(resolve, seconds * 1000));
  }
}

function startSection({ title, controls, reports, seconds, render, draw }) {
  const loading = note('Loading …');
  const body = el('div', {}, loading);
  const problem = el('p', { class: 'error' });
  const setProblem = (message) => {
    loading.remove();
    problem.textContent = message;
    body.classList.toggle('stale', message !== '');
  };
  keepCurrent(reports, (...results) => {
    setProblem('');
    if (draw) draw(body, ...results);
    else update(body, render(...results));
  }, (error) => setProblem(error.message), seconds);
  return el('section', { class: 'card', 'aria-label': title }, el('h2', {}, title), controls, problem, body);
}

function setSignedOn(isSignedOn) {
  generation++;
  byId('sign-on').hidden = isSignedOn;
  document.querySelectorAll('.signed-on').forEach((element) => { element.hidden = !isSignedOn; });
}

function showPage() {
  setSignedOn(true);
  byId('outcome').replaceChildren();
  const [wanted, ...parts] = location.hash.slice(1).split('/');
  const name = PAGES.has(wanted) ? wanted : 'overview';
  const tab = name === 'statement' ? 'activity' : name;
  document.querySelectorAll('header nav a').forEach((link) => { link.ariaCurrent = link.hash === `#${tab}` ? 'page' : null; });
  keepCurrent(['health'],
    ([health]) => update(byId('health'), healthBanner(health)),
    (error) => update(byId('health'), silenceBanner(error)));
  byId('page').replaceChildren(...PAGES.get(name)(...parts).map(startSection));
}

function showSignOn(message) {
  setSignedOn(false);
  context.user = null;
  ['health', 'page', 'outcome'].forEach((id) => byId(id).replaceChildren());
  document.querySelector('dialog').close();
  byId('sign-on-error').textContent = message;
  byId('sign-on').elements.user.focus();
}

async function enter() {
  [context.user] = await call('privileges');
  byId('user').textContent = context.user.name;
  showPage();
  // The links to the other consoles are needed when this node no longer answers.
  call('members').then((members) => { context.members = members; }, () => {});
}

byId('sign-on').onsubmit = (event) => {
  event.preventDefault();
  const fields = Object.fromEntries(new FormData(event.target));
  event.target.elements.password.value = '';
  signOn(fields).then(enter).catch((error) => showSignOn(error.message));
};
byId('sign-off').onclick = () => {
  generation++;
  signOff().then(() => showSignOn(''));
};
window.onhashchange = () => context.user && showPage();

try {
  context.node = (await call('node')).name;
  byId('node').textContent = context.node;
  document.title = `Mainstay ${context.node}`;
  if (hasToken()) await enter();
  else showSignOn('');
} catch (error) {
  showSignOn(error.message);
  // Where the node refuses plain text, no password may be sent to it.
  document.querySelector('fieldset').disabled = !context.node;
}
