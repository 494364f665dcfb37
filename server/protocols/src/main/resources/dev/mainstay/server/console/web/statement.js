// The page of one statement, at #statement/DATABASE/QUERYID: why is it slow, and since when?

import { context } from './api.js';
import { badge, code, el, note, table } from './dom.js';
import { duration, number, time } from './format.js';
import { periodLinks, plotter } from './plots.js';

const SECONDS = 5;

/** Returns a statement's text, as a link to its page if it has a query id. */
export const statementLink = ({ dbid, queryid, query }) =>
  (queryid == null ? code(query) : el('a', { href: `#statement/${dbid}/${queryid}`, class: 'statement' }, code(query)));

const block = (label, text) => el('pre', { tabindex: 0, role: 'group', 'aria-label': label }, text);
const names = (rows) => [...new Set(rows.map(({ member }) => member))].join(', ');

const TIMES = {
  Calls: (row) => number(row.calls),
  'Mean time': (row) => duration(row.seconds / row.calls),
  'Longest time': (row) => duration(row.max_seconds),
  'Total time': (row) => duration(row.seconds),
};

function summary([{ datname, query }], rows) {
  const totals = rows.filter(({ calls }) => calls != null);
  const silent = names(rows.filter(({ calls }) => calls == null));
  const text = query ?? totals[0]?.beginning;
  return [
    el('p', { class: 'error' }, silent && `These nodes do not answer, so their calls are missing on this page: ${silent}.`),
    text == null ? [
      el('p', {}, 'No node that answers knows this statement.'),
      note('A node forgets its statements when it restarts or its statistics are reset, and the rarest ones when it has too many.',
        !context.user.sees_all && ' The statements of other roles need the role pg_monitor.'),
    ] : [
      note(datname == null ? 'Its database was dropped.' : ['In the database ', el('strong', {}, datname), '.'],
        ' Constants are shown as parameters.'),
      block('Text', text),
      table(totals, {
        Node: (row) => row.member,
        Role: (row) => row.role,
        ...TIMES,
        'Rows per call': (row) => number(row.rows / row.calls),
      }, 'No call has ended without an error yet.'),
    ],
  ];
}

const MINUTES = { hour: '2-digit', minute: '2-digit' };
const PERIODS = [
  { name: '', label: '2 hours', unit: 'minute', step: 60, length: 2 * 3600, clock: MINUTES },
  { name: 'day', label: '24 hours', unit: 'hour', step: 3600, length: 86400, clock: MINUTES },
  { name: 'week', label: '7 days', unit: 'hour', step: 3600, length: 7 * 86400, clock: { weekday: 'short', ...MINUTES } },
];

function trend(period) {
  const draw = plotter(period, [
    { key: 'mean', title: 'Mean time (ms)', format: number },
    { key: 'max', title: 'Longest time (ms)', format: number },
    { key: 'rows', title: 'Rows per call', format: number },
    { key: 'calls', title: `Calls per ${period.unit}`, format: number },
    { key: 'total', title: `Total time per ${period.unit} (s)`, format: number },
    { key: 'locked', title: `Waiting for locks per ${period.unit} (s)`, format: number },
  ], `A violet line marks the first call of another plan. The last ${period.unit} is not over yet.`);
  return (element, rows, failovers, plans) => {
    const marks = plans.map((plan, index) => ({ at: plan.first_call, label: `plan ${index + 1}`, color: '#a855f7' }));
    draw(element, rows, failovers, marks.slice(1));
  };
}

const WAITS = {
  relation: 'A lock on a table',
  advisory: 'An advisory lock',
  virtualxid: 'Another transaction, usually for a locked row',
  WALWrite: 'Its commit, until a majority has it on disk',
  SyncRep: 'A synchronous standby',
  LeaderSearch: 'A leader that can be reached',
  LeaderReply: 'An answer of the leader',
  MemberReply: 'An answer of another member',
  ReadBarrier: 'The proof that its node is up to date',
  LogApply: 'Its node to apply the log',
  BulkPacing: 'The members to keep up with a load',
  ExecuteGather: 'The workers of a parallel scan',
  PgSleep: 'pg_sleep',
};

function waits(rows) {
  const total = rows.reduce((sum, { seconds }) => sum + seconds, 0);
  return [
    table(rows, {
      'Waits for': ({ event }) => (event == null ? 'Its own work: processors and disks' : WAITS[event] ?? event),
      'Wait event': ({ type, event }) => event && code(`${type}: ${event}`),
      Time: (row) => duration(row.seconds),
      Share: ({ seconds }) => [el('progress', { value: seconds / total, 'aria-hidden': true }), ` ${Math.round(100 * seconds / total)} %`],
    }, 'No sample has found the statement running in this period.'),
    note('Estimated from up to ten samples a second. Unlike the times above, they include planning, commits, and calls that have failed or still run.'),
  ];
}

function plans(rows) {
  if (rows.length === 0) return note('No plan is known. Utility statements such as COMMIT and CREATE INDEX have none.');
  const latest = Math.max(...rows.map((row) => new Date(row.last_call)));
  return [
    rows.map((row, index) => [
      el('h3', {}, `Plan ${index + 1} `, rows.length > 1 && +new Date(row.last_call) === latest && badge('ran last', 'lead')),
      table([row], { ...TIMES, 'First call': () => time(row.first_call), 'Last call': () => time(row.last_call), Nodes: () => row.members.join(', ') }),
      row.plan == null ? note('A later call will record its text.') : block(`Plan ${index + 1}`, row.plan),
    ]).reverse(),
    note('These plans have really run. A ? stands for a constant, and rows and costs are the estimates for one of the calls.'),
  ];
}

export default (database, queryId, chosen) => {
  const isValid = /^\d{1,10}$/.test(database) && /^-?\d{1,19}$/.test(queryId)
    && database < 2 ** 32 && BigInt.asIntN(64, BigInt(queryId)) === BigInt(queryId);
  if (!isValid) return [{ title: 'Statement', reports: [], render: () => note('This address names no statement. Choose one under Activity.') }];
  const period = PERIODS.find(({ name }) => name === chosen) ?? PERIODS[0];
  const key = `${database}&${queryId}`;
  const during = `${key}&${period.unit}&${period.length}`;
  return [
    { title: 'Statement', reports: [`text?${key}`, `statement?${key}`], render: summary },
    {
      title: 'Trend',
      controls: periodLinks(`statement/${database}/${queryId}`, PERIODS, period),
      reports: [`trend?${during}`, 'failovers', `plans?${key}`],
      draw: trend(period),
    },
    { title: `Waits in the last ${period.label}`, reports: [`waits?${during}`], render: waits },
    { title: 'Plans', reports: [`plans?${key}`], render: plans },
  ].map((section) => ({ ...section, seconds: SECONDS }));
};
