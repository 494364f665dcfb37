// The page Overview: who follows whom, and the history of load.

import { switchoverButton } from './actions.js';
import { context } from './api.js';
import { badge, el, note } from './dom.js';
import { bytes, duration, number } from './format.js';
import { consoleLink } from './health.js';
import { periodLinks, plotter } from './plots.js';

const box = (tone, name, role, ...lines) =>
  el('div', { class: `box ${tone}` }, el('strong', {}, name), ' ', badge(role, tone), lines);

function memberBox(member, hasLeader) {
  const { name, role, state } = member;
  if (role === 'announced') return box('warn', member.raft_address, role, note('has not started yet'));
  const tone = role === 'leader' ? 'lead' : role === 'down' ? 'bad' : state === 'streaming' && hasLeader ? 'good' : 'warn';
  const status = role === 'leader' ? `term ${member.term}`
    : role === 'down' ? 'does not answer'
      : hasLeader ? `${state}, ${bytes(member.lag_bytes) || 'unknown'} behind` : 'has no leader';
  return box(tone, name === context.node ? name : consoleLink(member), role, note(member.sql_address), el('p', {}, status),
    role === 'follower' && hasLeader && context.user.is_superuser && switchoverButton(name));
}

/** Draws the members, standby clusters and subscribers as a tree, each below the node that it follows. */
function topology(members, upstreams, senders, slots) {
  context.members = members;
  const isMember = (name) => members.some((member) => member.name === name);
  const leader = members.find((member) => member.role.endsWith('leader'))?.name;
  const nodes = [
    ...members.map((member) => ({
      name: member.name,
      upstream: member.name === leader ? null : upstreams.find(({ name }) => name === member.name)?.upstream ?? leader,
      box: memberBox(member, leader !== undefined),
    })),
    ...senders.filter(({ name }) => !isMember(name)).map(({ name, state, lag_seconds: lag }) => ({
      upstream: context.node,
      box: box('good', name, 'standby', el('p', {}, state, lag != null && `, ${duration(lag)} behind`)),
    })),
    ...slots.filter((slot) => slot.slot_type === 'logical').map((slot) => ({
      upstream: slot.member ?? leader,
      box: box(slot.wal_status === 'lost' ? 'bad' : slot.active ? 'good' : 'warn', slot.slot_name, 'subscriber',
        note(slot.active ? 'connected' : 'not connected'),
        el('p', {}, slot.wal_status === 'lost' ? 'its slot is lost' : `${bytes(slot.lag_bytes)} behind`)),
    })),
  ];
  // Each node is drawn once, even if the reports disagree during a change of leader.
  const undrawn = new Set(nodes);
  const draw = (node) => {
    if (!undrawn.delete(node)) return null;
    const below = nodes.filter(({ upstream }) => node.name && upstream === node.name).map(draw).filter(Boolean);
    return el('li', {}, node.box, below.length > 0 && el('ul', {}, below));
  };
  return el('ul', { class: 'tree' }, [...nodes.filter(({ upstream }) => !upstream), ...nodes].map(draw));
}

const FIGURES = [
  { key: 'transactions', title: 'Transactions per second', format: number },
  { key: 'errors', title: 'Errors per second', format: number },
  { key: 'statement_p50', title: 'Statement latency, median (ms)', format: number },
  { key: 'statement_p99', title: 'Statement latency, 99th percentile (ms)', format: number },
  { key: 'commit_p50', title: 'Commit latency, median (ms)', format: number },
  { key: 'commit_p99', title: 'Commit latency, 99th percentile (ms)', format: number },
  { key: 'key_requests', title: 'Key requests per second', format: number },
  { key: 'lease_requests', title: 'Lease requests per second', format: number },
  { key: 'watch_events', title: 'Watch events per second', format: number },
  { key: 'cpu', title: 'Processor time (cores)', format: number },
  { key: 'memory', title: 'Resident memory', format: bytes },
  { key: 'disk', title: 'Free disk space', format: bytes, isRestricted: true },
];

const MINUTES = { hour: '2-digit', minute: '2-digit' };
const PERIODS = [
  { name: '', label: '10 minutes', step: 2, clock: { timeStyle: 'medium' } },
  { name: 'hours', label: '6 hours', step: 60, length: 6 * 3600, clock: MINUTES },
  { name: 'day', label: '24 hours', step: 240, length: 86400, clock: MINUTES },
  { name: 'week', label: '7 days', step: 1800, length: 7 * 86400, clock: { weekday: 'short', ...MINUTES } },
];

function load(chosen) {
  const period = PERIODS.find(({ name }) => name === chosen) ?? PERIODS[0];
  return {
    title: 'Load',
    controls: periodLinks('overview', PERIODS, period),
    reports: [period.length ? `history?${period.step}&${period.length}` : 'load', 'failovers'],
    seconds: period.length ? 30 : 2,
    draw: plotter(period, FIGURES),
  };
}

export default (period) => [
  { title: 'Topology', reports: ['members', 'topology', 'senders', 'slots'], render: topology },
  load(period),
];
