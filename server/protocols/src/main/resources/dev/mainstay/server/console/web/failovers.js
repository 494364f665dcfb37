// The page Failovers: changes of the leader, of members and of settings, newest first.

import { badge, el, note } from './dom.js';
import { duration, time } from './format.js';

function leaderChange({ at, term, leader, previous, reason, ...change }) {
  const why = {
    start: 'The cluster started.',
    switchover: `${previous} handed over its leadership.`,
    failover: `The leader ${previous} and the other members lost contact`
      + (change.detection_seconds == null ? '.' : `, and an election began after ${duration(change.detection_seconds)}.`),
  }[reason];
  const waited = change.unavailable_seconds == null
    ? 'It is not known how long writes waited.' : `Writes waited ${duration(change.unavailable_seconds)}.`;
  return {
    at,
    kind: reason,
    tone: reason === 'failover' ? 'warn' : 'lead',
    heading: `${leader} became the leader in term ${term}`,
    text: [why, ' ', (reason !== 'start' || previous) && el('strong', {}, waited),
      change.lost_off_commits > 0 && ` Asynchronous commits were lost: ha.lost_commits lists ${change.lost_off_commits}.`],
  };
}

function timeline(failovers, events) {
  const others = events.filter(({ event }) => event !== 'leader')
    .map(({ at, event, member, detail }) => ({ at, kind: event, tone: '', heading: member, text: detail }));
  const entries = [...failovers.map(leaderChange), ...others].sort((a, b) => new Date(b.at) - new Date(a.at));
  if (entries.length === 0) return note('No event is recorded yet.');
  return el('ol', { class: 'timeline' }, entries.map(({ at, kind, tone, heading, text }) =>
    el('li', { class: tone }, note(time(at)), badge(kind, tone), ' ', el('strong', {}, heading), el('p', {}, text))));
}

export default () => [{ title: 'Timeline', reports: ['failovers', 'events'], render: timeline }];
