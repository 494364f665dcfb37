// Plots ha.load_history with uPlot: one plot for each figure, and one line for each member.

import { context } from './api.js';
import { el, note } from './dom.js';
import { bytes, number } from './format.js';

const STEP_SECONDS = 2;
const SHOWN_SECONDS = 600;
const HEIGHT = 160;
const COLORS = ['#2f7bd9', '#e08a00', '#1a9e77', '#c561a6', '#8b7be0', '#8a8f98'];
const FIGURES = [
  { key: 'transactions', title: 'Transactions per second', format: number },
  { key: 'commit_ms', title: 'Mean commit latency (ms)', format: number },
  { key: 'errors', title: 'Errors per second', format: number },
  { key: 'disk', title: 'Free disk space', format: bytes, isRestricted: true },
];

const clock = (seconds) => new Date(seconds * 1000).toLocaleTimeString('en-GB');

/** The plots that exist. uPlot listens to the window until a plot is destroyed. */
let plots = [];

function createPlot(holder, { format }, members) {
  const axis = { stroke: '#7a828c', grid: { stroke: '#8883', width: 1 }, ticks: { show: false } };
  // Without a cursor, the legend shows the newest value.
  const value = (plot, shown, series, index) =>
    format(index == null ? plot.data?.[series]?.slice(-2).findLast((one) => one != null) : shown) || '–';
  return new uPlot({
    width: holder.clientWidth,
    height: HEIGHT,
    padding: [10, 30, 0, 0],
    cursor: { drag: { x: false } },
    scales: { y: { range: (_, min, max) => [0, max * 1.15 || 1] } },
    axes: [
      { ...axis, size: 28, space: 80, values: (_, ticks) => ticks.map(clock) },
      { ...axis, size: 56, values: (_, ticks) => ticks.map(format) },
    ],
    series: [
      { label: 'At', value: (_, at) => (at == null ? 'now' : clock(at)) },
      ...members.map((label, index) => ({
        label, value, width: 2, stroke: COLORS[index % COLORS.length], points: { show: true, size: 3 },
      })),
    ],
  }, [[], ...members.map(() => [])], holder);
}

function createPlots(element, members) {
  plots.forEach(({ plot }) => plot.destroy());
  const holders = FIGURES.map(({ title }) => el('figure', {}, el('figcaption', {}, title)));
  element.replaceChildren(el('div', { class: 'plots' }, holders));
  plots = [];
  FIGURES.forEach((figure, index) => {
    const holder = holders[index];
    if (figure.isRestricted && !context.user.sees_all) holder.append(note('This needs the role pg_monitor.'));
    else plots.push({ key: figure.key, holder, plot: createPlot(holder, figure, members) });
  });
}

window.addEventListener('resize', () =>
  plots.forEach(({ holder, plot }) => holder.isConnected && plot.setSize({ width: holder.clientWidth, height: HEIGHT })));

/** Returns the function that draws new samples. It keeps those of a member that has stopped answering. */
export function loadPlots() {
  const samples = new Map();
  let members = [];
  return (element, rows) => {
    if (rows.length === 0) return;
    rows.forEach((row) => samples.set(`${row.member} ${row.at}`, row));
    const end = Math.max(...rows.map(({ at }) => at));
    samples.forEach(({ at }, key) => at < end - SHOWN_SECONDS && samples.delete(key));
    const all = [...samples.values()];
    const names = [...new Set(all.map(({ member }) => member))].sort();
    if (String(names) !== String(members)) {
      members = names;
      createPlots(element, members);
    }
    const start = Math.min(end - 60, ...all.map(({ at }) => at));
    const times = Array.from({ length: (end - start) / STEP_SECONDS + 1 }, (_, step) => start + step * STEP_SECONDS);
    for (const { key, plot } of plots) {
      plot.setData([times, ...members.map((member) => times.map((at) => samples.get(`${member} ${at}`)?.[key] ?? null))]);
      plot.setLegend({ idx: plot.cursor.idx ?? null });
    }
  };
}
