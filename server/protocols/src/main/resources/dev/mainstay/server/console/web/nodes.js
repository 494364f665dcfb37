// The page Nodes: the version of each member, and the background jobs.

import { badge, el, note, table } from './dom.js';
import { duration, time } from './format.js';

function versions(members) {
  const differ = new Set(members.map(({ version }) => version).filter(Boolean)).size > 1;
  return [
    table(members, {
      Node: (row) => row.name,
      Role: (row) => row.role,
      Version: (row) => row.version ?? 'unknown',
      'SQL address': (row) => row.sql_address,
    }, 'No member is known.'),
    differ && el('p', { class: 'error' }, 'The versions differ. New features stay off until all nodes are upgraded.'),
  ];
}

const needsAttention = ({ state }) => ['failing', 'stuck'].includes(state);
const states = (jobs) => jobs.map((job) => [badge(`${job.member} ${job.state}`, needsAttention(job) ? 'bad' : ''), ' ']);

function jobList(rows) {
  const jobs = rows.filter(({ name }) => name != null);
  const silent = rows.filter(({ name }) => name == null).map(({ member }) => member);
  const troubled = jobs.filter(needsAttention);
  return [
    el('p', { class: 'error' }, silent.length > 0 && `These nodes do not answer, so their jobs are missing: ${silent.join(', ')}.`),
    table(troubled, {
      Job: (job) => job.name,
      State: (job) => states([job]),
      Since: (job) => time(job.failing_since ?? job.last_run),
      Error: (job) => job.error ?? job.sqlstate,
    }, 'No job is failing or stuck.'),
    el('h3', {}, 'All jobs'),
    table([...new Set(jobs.map(({ name }) => name))].map((name) => jobs.filter((job) => job.name === name)), {
      Job: ([job]) => job.name,
      'Runs on': ([job]) => job.runs_on,
      State: states,
      'Longest last run': (same) => duration(Math.max(...same.map((job) => job.last_run_ms ?? 0)) / 1000),
    }, 'No node has answered.'),
    jobs.length > 0 && note('A job of the leader is on standby on the other nodes.'),
  ];
}

export default () => [
  { title: 'Versions', reports: ['members'], render: versions },
  { title: 'Background jobs', reports: ['jobs'], render: jobList },
];
