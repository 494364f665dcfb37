// Plots a history with uPlot: one plot for each figure, and one line for each member.

import { context } from './api.js';
import { el, note } from './dom.js';

const HEIGHT = 160;
const COLORS = ['#2f7bd9', '#e08a00', '#1a9e77', '#c561a6', '#8b7be0', '#8a8f98'];

/** The plots that exist. uPlot listens to the window until a plot is destroyed. */
let plots = [];

/** Returns a member's colour. The browser remembers it, so it stays when other members come and go. */
function colorOf(member, shown) {
  const known = new Map(JSON.parse(localStorage.getItem('colors')) ?? []);
  // A plot may show only some members, and those must not take the colours of the others.
  const present = [...new Set([...shown, ...(context.members ?? []).map(({ name }) => name)])].sort();
  for (const name of present.filter((each) => !known.has(each))) {
    const unusedBy = (others) => COLORS.find((color) => !others.some((other) => known.get(other) === color));
    known.set(name, unusedBy([...known.keys()]) ?? unusedBy(present) ?? COLORS[known.size % COLORS.length]);
    localStorage.setItem('colors', JSON.stringify([...known]));
  }
  return known.get(member);
}

/** Draws a dashed line at each change, with its label where there is room. */
function markChanges(plot, changes) {
  const { ctx, bbox } = plot;
  ctx.save();
  ctx.setLineDash([4 * devicePixelRatio, 3 * devicePixelRatio]);
  ctx.lineWidth = devicePixelRatio;
  ctx.textAlign = 'right';
  ctx.textBaseline = 'top';
  let lastLabel = -Infinity;
  for (const { at, label, color } of changes) {
    const x = plot.valToPos(at, 'x', true);
    if (!(x >= bbox.left && x <= bbox.left + bbox.width)) continue;
    ctx.strokeStyle = ctx.fillStyle = color;
    ctx.beginPath();
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
    ctx.stroke();
    if (x - ctx.measureText(label).width - 6 > Math.max(lastLabel, bbox.left)) ctx.fillText(label, x - 3, bbox.top);
    lastLabel = x;
  }
  ctx.restore();
}

/** Returns the indexes of the values that have no neighbour, and that no line shows. */
function isolated(plot, series) {
  const values = plot.data[series];
  return [...values.keys()].filter((at) => values[at] != null && values[at - 1] == null && values[at + 1] == null);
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
        label, value, width: 2, stroke: colorOf(label, members),
        points: { show: false, size: 6, fill: colorOf(label, members), filter: isolated },
      })),
    ],
  }, [[], ...members.map(() => [])], holder);
}

function createPlots(element, members, { figures, explanation, ...view }) {
  plots.forEach(({ plot }) => plot.destroy());
  const holders = figures.map(({ title }) => el('figure', {}, el('figcaption', {}, title)));
  element.replaceChildren(el('div', { class: 'plots' }, holders),
    note('A dashed line marks a new leader: red after a failover, grey after a switchover. ', explanation));
  plots = [];
  figures.forEach((figure, index) => {
    const holder = holders[index];
    if (figure.isRestricted && !context.user.sees_all) holder.append(note('This needs the role pg_monitor.'));
    else plots.push({ key: figure.key, holder, plot: createPlot(holder, figure, members, view) });
  });
}

window.addEventListener('resize', () =>
  plots.forEach(({ holder, plot }) => holder.isConnected && plot.setSize({ width: holder.clientWidth, height: HEIGHT })));

/** Creates the links that choose a period, whose name follows `address`. */
export const periodLinks = (address, periods, chosen) => el('nav', { 'aria-label': 'Period' }, periods.map((each) =>
  el('a', { href: `#${address}/${each.name}`, 'aria-current': each === chosen }, each.label)));

/**
 * Returns the function that draws the samples of a `period`, which has a `step` in seconds and a `clock` format.
 * The plots end with the newest sample, or at the samples' `now`. A mark has an `at`, a `label` and a `color`.
 */
export function plotter(period, figures, explanation) {
  let members = [];
  let changes = [];
  return (element, rows, failovers, marks = []) => {
    if (rows.length === 0) {
      members = [];
      element.replaceChildren(note('Nothing was recorded in this period.'));
      return;
    }
    const leaders = failovers.filter(({ reason }) => reason !== 'start')
      .map(({ at, leader, reason }) => ({ at, label: leader, color: reason === 'failover' ? '#d33' : '#7a828c' }));
    changes = [...leaders, ...marks].map((change) => ({ ...change, at: new Date(change.at) / 1000 })).sort((a, b) => a.at - b.at);
    const samples = new Map(rows.map((row) => [`${row.member} ${row.at}`, row]));
    const names = [...new Set(rows.map(({ member }) => member))].sort();
    if (String(names) !== String(members)) {
      members = names;
      createPlots(element, members, { figures, explanation, period, changes: () => changes });
    }
    const { step } = period;
    const end = Math.max(...rows.map(({ at, now = 0 }) => Math.max(at, now - (now % step))));
    const start = Math.min(end - Math.min(30 * step, period.length ?? Infinity), ...rows.map(({ at }) => at));
    // One step more shows a change of leader that is newer than the last sample.
    const times = Array.from({ length: (end - start) / step + 2 }, (_, index) => start + index * step);
    for (const { key, plot } of plots) {
      plot.setData([times, ...members.map((member) => times.map((at) => samples.get(`${member} ${at}`)?.[key] ?? null))]);
      plot.setLegend({ idx: plot.cursor.idx ?? null });
    }
  };
}
