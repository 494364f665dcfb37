// The page Activity: the sessions of all nodes, who blocks whom, and what costs the most time.

import { sessionButtons } from './actions.js';
import { context } from './api.js';
import { badge, code, el, note, table } from './dom.js';
import { duration, number } from './format.js';
import { statementLink } from './statement.js';

const who = ({ pid, member }) => `${pid} on ${member}`;

function stateOf({ state, wait_event: event, blockers }) {
  if (event === 'SyncRep') return 'waits for a synchronous standby';
  return blockers?.length > 0 ? 'waits for a lock' : state;
}

/** Lists each session that blocks others and waits for nobody, with its waiters below it. */
function blocking(sessions) {
  const waiters = sessions.filter(({ blockers }) => blockers?.length > 0);
  if (waiters.length === 0) {
    return note(context.user.sees_all ? 'No session waits for another.' : 'None of your sessions waits for another.');
  }
  const waitersOf = (session) => waiters.filter(({ blockers }) => blockers.includes(session.pid));
  const undrawn = new Set(sessions);
  const claim = (session) => undrawn.delete(session);
  const draw = (session) => {
    // Claiming all direct waiters first keeps a long queue for one lock flat.
    const below = waitersOf(session).filter(claim);
    return el('li', {},
      waiters.includes(session) ? badge(`waits for ${session.blockers.slice(0, 3).join(', ')}`, 'warn') : badge('blocks', 'bad'),
      ' ', el('strong', {}, who(session)), ` ${session.usename}`,
      session.state && `, ${session.state} for ${duration(session.state_seconds)} `, sessionButtons(session),
      el('p', {}, statementLink(session)),
      below.length > 0 && el('ul', {}, below.map(draw)));
  };
  const roots = sessions.filter((session) => !waiters.includes(session) && waitersOf(session).length > 0);
  return el('ul', { class: 'blocking', 'aria-label': 'Who blocks whom' },
    [...roots, ...waiters].map((session) => claim(session) && draw(session)));
}

function sessionList(rows) {
  const sessions = rows.filter(({ pid }) => pid != null);
  const silent = rows.filter(({ pid }) => pid == null).map(({ member }) => member);
  return [
    el('p', { class: 'error' }, silent.length > 0 && `These nodes do not answer, so their sessions are missing: ${silent.join(', ')}.`),
    el('h3', {}, 'Who blocks whom'),
    blocking(sessions),
    el('h3', {}, `All sessions (${sessions.length})`),
    table(sessions, {
      Session: who,
      User: (row) => [`${row.usename} in ${row.datname}`, note(row.application_name)],
      State: (row) => [stateOf(row), note(duration(row.state_seconds))],
      'Transaction age': (row) => duration(row.transaction_seconds),
      Statement: statementLink,
      Actions: sessionButtons,
    }, 'No client is connected.'),
    !context.user.sees_all && note('The statements of other roles need the role pg_monitor.'),
  ];
}

const progress = (rows) => table(rows, {
  Session: who,
  Command: (row) => [row.command, note(row.phase)],
  Rows: ({ tuples_done: done, tuples_total: total }) => [number(done),
    total > 0 && [` of about ${number(total)} `, el('progress', { value: done, max: total, 'aria-label': 'Progress' })]],
  Statement: (row) => code(row.query ?? '<insufficient privilege>'),
}, 'No COPY and no index build is running.');

const statements = (rows) => table(rows, {
  'Total time': (row) => duration(row.seconds),
  Calls: (row) => number(row.calls),
  'Mean time': (row) => duration(row.seconds / row.calls),
  Rows: (row) => number(row.rows),
  Database: (row) => row.datname,
  Statement: statementLink,
}, ['Nothing is counted yet. The nodes count statements after ', code('CREATE EXTENSION pg_stat_statements'), '.']);

export default () => [
  { title: 'Sessions', reports: ['sessions'], render: sessionList },
  { title: 'Loads and index builds', reports: ['progress'], render: progress },
  { title: 'Costliest statements', reports: ['statements'], render: statements },
];
