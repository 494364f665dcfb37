// The buttons that change something. Each asks for a confirmation first.

import { call } from './api.js';
import { byId, code, el, update } from './dom.js';

let outcomeTimer;

function showOutcome(text) {
  byId('outcome').textContent = text;
  clearTimeout(outcomeTimer);
  outcomeTimer = setTimeout(() => byId('outcome').replaceChildren(), 15_000);
}

function button({ text, label, consequence, name, fields, outcome }) {
  const run = async () => {
    showOutcome(`${label} …`);
    try {
      showOutcome(outcome((await call(name, fields))[0].result));
    } catch (error) {
      showOutcome(`${error.status ? 'That failed:' : 'The outcome is unknown.'} ${error.message}`);
    }
  };
  const onclick = () => {
    const dialog = document.querySelector('dialog');
    byId('question').textContent = `${label}?`;
    byId('confirm').textContent = text;
    update(byId('consequence'), consequence());
    dialog.returnValue = '';
    dialog.onclose = () => dialog.returnValue === 'yes' && run();
    dialog.showModal();
  };
  return el('button', { onclick, 'aria-label': label }, text);
}

export const switchoverButton = (member) => button({
  text: 'Switch over',
  label: `Switch over to ${member}`,
  consequence: () => `${member} becomes the leader. Writes pause briefly, and no commit is lost.`,
  name: 'switchover',
  fields: { member },
  outcome: (leader) => (leader ? `${leader} is the leader now.` : `${member} has not become the leader in time.`),
});

/** Returns the buttons for a session. An idle session has no statement that could be cancelled. */
export function sessionButtons({ member, pid, usename, state, query }) {
  const signal = (name, text, label, effect, done) => button({
    text,
    label: `${label} ${pid} on ${member}`,
    consequence: () => [el('p', {}, `The session belongs to ${usename}. ${effect}`), code(query)],
    name,
    fields: { member, pid },
    outcome: (isFound) => (isFound ? done : `Session ${pid} has ended already.`),
  });
  return el('span', { class: 'buttons' },
    !state?.startsWith('idle') && signal('cancel', 'Cancel statement', 'Cancel statement of session',
      'Its running statement fails, and its connection stays open.', `Session ${pid} was told to cancel its statement.`),
    signal('terminate', 'End session', 'End session',
      'Its transaction rolls back, its locks are released, and its connection closes.', `Session ${pid} was told to end.`));
}
