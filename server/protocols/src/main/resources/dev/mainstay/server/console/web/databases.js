// The page Databases: what takes the space, and which indexes nobody uses.

import { badge, code, el, note, table } from './dom.js';
import { bytes, number, time } from './format.js';

const databases = (rows) => [
  table(rows, {
    Database: (row) => [row.name, ' ', row.is_current && badge('signed on', 'lead')],
    Owner: (row) => row.owner,
    Size: (row) => bytes(row.bytes),
  }, 'No database exists.'),
  note('The tables and indexes below are those of the database that you have signed on to.'),
];

const tables = (rows) => table(rows, {
  Table: (row) => code(row.name),
  'Rows, estimated': (row) => number(row.rows),
  Size: (row) => bytes(row.table_bytes),
  Indexes: (row) => bytes(row.index_bytes),
}, 'This database has no table.');

/** Says what the counts cover, because dropping an index that is in use can stop an application. */
function coverage(members) {
  const silent = members.filter(({ since }) => since == null).map(({ member }) => member);
  const starts = members.map(({ since }) => new Date(since ?? 0));
  return silent.length > 0
    ? el('p', { class: 'error' }, `These nodes do not answer, and may use the indexes below: ${silent.join(', ')}.`)
    : note(`A node counts from its start. All have counted since ${time(Math.max(...starts))}, unless the statistics were reset.`);
}

function indexes(rows, members) {
  const columns = { Index: (row) => code(row.name), Table: (row) => code(row.table), Size: (row) => bytes(row.bytes) };
  return [
    el('h3', {}, 'Unused on all nodes'),
    coverage(members),
    table(rows.filter((row) => row.is_unused), columns, 'Every index has been scanned, or enforces a constraint.'),
    el('h3', {}, 'Largest'),
    table(rows.slice(0, 50), { ...columns, 'Scans on all nodes': (row) => number(row.scans) }, 'This database has no index.'),
  ];
}

const SECONDS = 30;

export default () => [
  { title: 'Databases', reports: ['databases'], render: databases, seconds: SECONDS },
  { title: 'Largest tables', reports: ['tables'], render: tables, seconds: SECONDS },
  { title: 'Indexes', reports: ['indexes', 'counting'], render: indexes, seconds: SECONDS },
];
