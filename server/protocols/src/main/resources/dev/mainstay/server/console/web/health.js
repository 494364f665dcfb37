// The banner above every page: the cluster's health, and what to do about it.

import { context } from './api.js';
import { code, el } from './dom.js';

const STATUSES = {
  ok: ['good', 'Healthy'],
  degraded: ['warn', 'Degraded'],
  critical: ['warn', 'Critical'],
  standby: ['good', 'Standby cluster'],
  fenced: ['bad', 'Fenced'],
  unavailable: ['bad', 'Unavailable'],
};

const banner = (tone, heading, ...content) => el('div', { class: `card banner ${tone}` }, el('h2', {}, heading), content);

const lacksStandbys = (detail) => detail.includes('synchronous_standby_names');

function summary({ status, detail, failures_survived: failures }) {
  if (status === 'unavailable' || status === 'fenced') return 'nothing can be written here';
  if (status === 'standby') return 'it follows its primary, and is read-only';
  if (lacksStandbys(detail)) return 'commits wait for a synchronous standby';
  return failures > 0 ? `it survives ${failures} more failure${failures > 1 ? 's' : ''}` : 'the next failure stops writes';
}

function advice({ status, detail, members, reachable, majority }) {
  if (status === 'fenced') return ['Another site takes over. Make this cluster its standby, as the manual’s “Run a second site” shows.'];
  if (status === 'standby' || status === 'ok') return [];
  if (reachable < majority) {
    return [
      'Start the nodes that are down. If their data still exists, that is all.',
      'If they are running, this node is cut off from them: check the network, and open their consoles.',
      ['Only if their data is lost for good, stop this node and run ', code('mainstay recover'),
        ', as the manual’s “Recover from a lost majority” shows. Commits that this node has not received are then lost.'],
    ];
  }
  if (status === 'unavailable') return ['An election takes a few seconds. If this lasts, read the journals of the nodes.'];
  if (lacksStandbys(detail)) return [['Start the standby, or run ', code('ALTER SYSTEM RESET synchronous_standby_names'), '.']];
  if (reachable < members) {
    return [['Start each node that is down; its journal says why it ended. If its data is lost, run ',
      code("SELECT ha.replace_member('NAME')"), '. With ', code('cluster.peers'), ', a node that starts without data does that by itself.']];
  }
  return [members < 3 ? 'A cluster needs three voters to survive a failure.' : 'The page Backups shows the archive and the subscriptions.'];
}

export function healthBanner(health) {
  const [tone, word] = STATUSES[health.status] ?? ['warn', health.status];
  const leader = health.leader && health.status !== 'unavailable' ? `The leader is ${health.leader}. ` : '';
  const steps = advice(health);
  return banner(tone, `${word}: ${summary(health)}`,
    el('p', {}, `${leader}Voters that answer: ${health.reachable} of ${health.members}. Writes need ${health.majority}.`),
    health.status !== 'ok' && el('p', {}, `Details: ${health.detail}.`),
    steps.length > 0 && el('ul', { 'aria-label': 'What to do' }, steps.map((step) => el('li', {}, step))));
}

export const consoleLink = (member) => el('a', { href: `//${member.http_address}/console/` }, member.name);

export function silenceBanner(error) {
  const others = (context.members ?? []).filter((member) => member.http_address && member.name !== context.node);
  return banner('bad', error.status ? 'The cluster’s health is unknown' : `${context.node} does not answer`,
    el('p', {}, error.status ? error.message : 'This page shows what the node said last. The rest of the cluster may be working.'),
    others.length > 0 && el('p', { class: 'buttons' }, 'Open the console of another node:', others.map(consoleLink)));
}
