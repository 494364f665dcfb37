// The page Backups: what can be restored, and who consumes or supplies changes.

import { badge, code, el, note, table } from './dom.js';
import { bytes, number, time } from './format.js';

const windows = (rows) => table(rows, {
  From: (row) => time(row.oldest),
  To: (row) => time(row.newest),
  'Base backups': (row) => row.base_backups,
  'Newest base backup': (row) => time(row.last_base_backup),
  Timeline: (row) => row.timeline,
}, 'No point in time can be restored.');

function archive(rows, [health]) {
  if (rows[0].url === '') {
    return el('p', {}, badge('off', 'warn'), ' To archive every commit, run ', code("ALTER SYSTEM SET ha.archive = 's3://BUCKET/PREFIX'"), '.');
  }
  const problems = health.detail.split('; ').filter((part) => /\barchiv|\bbase backup/.test(part));
  return table(rows, {
    State: () => (problems.length > 0 ? [badge('failing', 'bad'), problems.map((text) => note(text))] : badge('on', 'good')),
    Location: (row) => code(row.url ?? '<insufficient privilege>'),
    'Archived segments': (row) => number(row.archived_count),
    'Last success': (row) => time(row.last_archived_time),
    Failures: (row) => [number(row.failed_count), note(time(row.last_failed_time))],
    'Last verified': (row) => time(row.last_verified),
  });
}

const slots = (rows) => table(rows, {
  Slot: (row) => row.slot_name,
  Type: (row) => [row.slot_type, note(row.plugin)],
  Database: (row) => row.database,
  State: (row) => (row.wal_status === 'lost' ? badge('lost', 'bad') : row.active ? badge('connected', 'good') : badge('not connected', 'warn')),
  Behind: (row) => bytes(row.lag_bytes),
}, 'There is no replication slot.');

const subscriptions = (rows) => table(rows, {
  Subscription: (row) => row.name,
  Database: (row) => row.database,
  State: (row) => badge(row.state, { streaming: 'good', failing: 'bad' }[row.state] ?? 'warn'),
  'Tables to copy': (row) => row.tables_to_copy,
  Error: (row) => [row.error, row.failing_since && note(`since ${time(row.failing_since)}`)],
}, 'There is no subscription.');

export default () => [
  { title: 'Recovery window', reports: ['windows'], render: windows },
  { title: 'Archive', reports: ['archive', 'health'], render: archive },
  { title: 'Replication slots', reports: ['slots'], render: slots },
  { title: 'Subscriptions', reports: ['subscriptions'], render: subscriptions },
];
