// Writes numbers and times for people. A missing value gives the empty text.

const orEmpty = (format) => (value) => (value == null ? '' : format(value));

export const number = orEmpty((value) =>
  value.toLocaleString('en', value < 1 ? { maximumSignificantDigits: 2 } : { maximumFractionDigits: value < 100 ? 1 : 0 }));

export const bytes = orEmpty((value) => {
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, value)) / 3));
  return `${number(Math.max(0, value) / 1000 ** power)} ${['B', 'kB', 'MB', 'GB', 'TB'][power]}`;
});

export const duration = orEmpty((seconds) => {
  const [size, unit] = [[86400, 'd'], [3600, 'h'], [60, 'min'], [1, 's']]
    .find(([least]) => seconds >= least) ?? [0.001, 'ms'];
  return `${number(Math.max(0, seconds) / size)} ${unit}`;
});

export const time = orEmpty((text) =>
  new Date(text).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'long' }));
