// Plots the history of load with uPlot: one plot for each figure, and one line for each member.

import { context } from './api.js';
import { el, note } from './dom.js';
import { bytes, number } from './format.js';

const HEIGHT = 160;
const COLORS = ['#2f7bd9', '#e08a00', '#1a9e77', '#c561a6', '#8b7be0', '#8a8f98'];
const FIGURES = [
  { key: 'transactions', title: 'Transactions per second', format: number },
  { key: 'errors', title: 'Errors per second', format: number },
  { key: 'statement_p50', title: 'Statement latency, median (ms)', format: number },
  { key: 'statement_p99', title: 'Statement latency, 99th percentile (ms)', format: number },
  { key: 'commit_p50', title: 'Commit latency, median (ms)', format: number },
  { key: 'commit_p99', title: 'Commit latency, 99th percentile (ms)', format: number },
  { key: 'cpu', title: 'Processor time (cores)', format: number },
  { key: 'memory', title: 'Resident memory', format: bytes },
  { key: 'disk', title: 'Free disk space', format: bytes, isRestricted: true },
];

/** The plots that exist. uPlot listens to the window until a plot is destroyed. */
let plots = [];

/** Returns a member's colour. The browser remembers it, so it stays when other members come and go. */
function colorOf(member, shown) {
  const known = new Map(JSON.parse(localStorage.getItem('colors')) ?? []);
  if (!known.has(member)) {
    const taken = shown.map((name) => known.get(name));
    known.set(member, COLORS.find((color) => !taken.includes(color)) ?? COLORS[known.size % COLORS.length]);
    localStorage.setItem('colors', JSON.stringify([...known]));
  }
  return known.get(member);
}

/** Draws a dashed line at each change of leader, with the new leader's name where there is room. */
function markChanges(plot, changes) {
  const { ctx, bbox } = plot;
  ctx.save();
  ctx.setLineDash([4 * devicePixelRatio, 3 * devicePixelRatio]);
  ctx.lineWidth = devicePixelRatio;
  ctx.textAlign = 'right';
  ctx.textBaseline = 'top';
  let lastLabel = -Infinity;
  for (const { at, leader, reason } of changes) {
    const x = plot.valToPos(at, 'x', true);
    if (!(x >= bbox.left && x <= bbox.left + bbox.width)) continue;
    ctx.strokeStyle = ctx.fillStyle = reason === 'failover' ? '#d33' : '#7a828c';
    ctx.beginPath();
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
    ctx.stroke();
    if (x - ctx.measureText(leader).width - 6 > Math.max(lastLabel, bbox.left)) ctx.fillText(leader, x - 3, bbox.top);
    lastLabel = x;
  }
  ctx.restore();
}

function createPlot(holder, { format }, members, { period, changes }) {
  const axis = { stroke: '#7a828c', grid: { stroke: '#8883', width: 1 }, ticks: { show: false } };
  const clock = (seconds) => new Date(seconds * 1000).toLocaleString('en-GB', period.clock);
  // Without a cursor, the legend shows the newest value.
  const value = (plot, shown, series, index) =>
    format(index == null ? plot.data?.[series]?.slice(-3).findLast((one) => one != null) : shown) || '–';
  return new uPlot({
    width: holder.clientWidth,
    height: HEIGHT,
    padding: [10, 30, 0, 0],
    cursor: { drag: { x: false } },
    scales: { y: { range: (_, min, max) => [0, max * 1.15 || 1] } },
    hooks: { draw: [(plot) => markChanges(plot, changes())] },
    axes: [
      { ...axis, size: 28, space: 80, values: (_, ticks) => ticks.map(clock) },
      { ...axis, size: 56, values: (_, ticks) => ticks.map(format) },
    ],
    series: [
      { label: 'At', value: (_, at) => (at == null ? 'now' : clock(at)) },
      ...members.map((label) => ({
        label, value, width: 2, stroke: colorOf(label, members), points: { show: true, size: 3 },
      })),
    ],
  }, [[], ...members.map(() => [])], holder);
}

function createPlots(element, members, view) {
  plots.forEach(({ plot }) => plot.destroy());
  const holders = FIGURES.map(({ title }) => el('figure', {}, el('figcaption', {}, title)));
  element.replaceChildren(el('div', { class: 'plots' }, holders),
    note('A dashed line marks a new leader: red after a failover, grey after a switchover.'));
  plots = [];
  FIGURES.forEach((figure, index) => {
    const holder = holders[index];
    if (figure.isRestricted && !context.user.sees_all) holder.append(note('This needs the role pg_monitor.'));
    else plots.push({ key: figure.key, holder, plot: createPlot(holder, figure, members, view) });
  });
}

window.addEventListener('resize', () =>
  plots.forEach(({ holder, plot }) => holder.isConnected && plot.setSize({ width: holder.clientWidth, height: HEIGHT })));

/** Returns the function that draws the samples of a `period`, which has a `step` in seconds and a `clock` format. */
export function loadPlots(period) {
  let members = [];
  let changes = [];
  return (element, rows, failovers) => {
    if (rows.length === 0) return;
    changes = failovers.filter(({ reason }) => reason !== 'start')
      .map((change) => ({ ...change, at: new Date(change.at) / 1000 })).sort((a, b) => a.at - b.at);
    const samples = new Map(rows.map((row) => [`${row.member} ${row.at}`, row]));
    const names = [...new Set(rows.map(({ member }) => member))].sort();
    if (String(names) !== String(members)) {
      members = names;
      createPlots(element, members, { period, changes: () => changes });
    }
    const { step } = period;
    const end = Math.max(...rows.map(({ at }) => at));
    const start = Math.min(end - 30 * step, ...rows.map(({ at }) => at));
    // One step more shows a change of leader that is newer than the last sample.
    const times = Array.from({ length: (end - start) / step + 2 }, (_, index) => start + index * step);
    for (const { key, plot } of plots) {
      plot.setData([times, ...members.map((member) => times.map((at) => samples.get(`${member} ${at}`)?.[key] ?? null))]);
      plot.setLegend({ idx: plot.cursor.idx ?? null });
    }
  };
}
