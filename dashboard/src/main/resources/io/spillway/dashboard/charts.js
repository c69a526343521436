// Draws part/chart.jte with uPlot. The legend shows the latest values, or those under the pointer or the arrow keys.
const plots = new Map();
const sizes = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
const round = value => value.toLocaleString('en-US', value < 1 ? { maximumSignificantDigits: 2 } : { maximumFractionDigits: 1 });

const format = (value, unit) => {
  if (value === null || value === undefined) {
    return '–';
  }
  if (unit === 'B' || unit === 'B/s') {
    const power = Math.min(sizes.length - 1, Math.floor(Math.log2(Math.max(1, value)) / 10));
    return `${round(value / 1024 ** power)} ${sizes[power]}${unit.slice(1)}`;
  }
  if (unit === 's') {
    const [size, name] = value < 1 ? [0.001, 'ms'] : value < 120 ? [1, 's'] : value < 7200 ? [60, 'min'] : [3600, 'h'];
    return `${round(value / size)} ${name}`;
  }
  return unit === '/s' ? `${round(value)}/s`
    : `${unit === 'USD' ? '$' : `${unit} `}${value.toLocaleString('en-US', { minimumFractionDigits: 2, maximumFractionDigits: 2 })}`;
};

// Distances between grid lines that are round in the unit of their labels.
const increments = unit => {
  const times = factors => factors.flatMap(factor => [1, 2, 5].map(step => step * factor));
  return unit === 's' ? [...times([1e-4, 0.001, 0.01, 0.1, 1]), 10, 30, ...times([60]), 600, 1800, ...times([3600, 36e3, 36e4, 36e5])]
    : unit === 'B' || unit === 'B/s' ? Array.from({ length: 60 }, (_, power) => 2 ** power)
      : times(Array.from({ length: 14 }, (_, power) => Number(`1e${power - (unit === '/s' ? 6 : 2)}`)));
};

// An interval without samples breaks the line.
const columns = (chart, lines) => {
  const times = JSON.parse(chart.dataset.times);
  const step = Number(chart.dataset.step);
  const gapped = (values, filler) => values.flatMap((value, i) => times[i + 1] - times[i] > 2 * step ? [value, filler(value)] : [value]);
  return [gapped(times, time => time + step), ...lines.map(line => gapped(JSON.parse(line.dataset.values), () => null))];
};

const draw = chart => {
  const { unit, step } = chart.dataset;
  const canvas = chart.querySelector('.canvas');
  const lines = [...chart.querySelectorAll('li')];
  lines.forEach(line => { line.querySelector('i').style.color = `var(--${line.dataset.colour})`; });
  const data = columns(chart, lines);
  const last = data[0].length - 1;
  if (last < 0) {
    return;
  }
  const day = { day: 'numeric', month: 'short' };
  const clock = { hour: '2-digit', minute: '2-digit' };
  const timeZone = step >= 86400 ? 'UTC' : applianceZone;
  const when = (time, parts) => new Date(time * 1000).toLocaleString('en-GB', { timeZone, ...parts });
  const show = index => {
    const parts = step < 60 ? { ...clock, second: '2-digit' } : step < 86400 ? { ...day, ...clock } : day;
    chart.querySelector('.title p').textContent = when(data[0][index], { ...parts, timeZoneName: 'short' });
    lines.forEach((line, i) => { line.querySelector('b').textContent = format(data[i + 1][index], unit); });
  };
  const peaks = data.slice(1).map(values => Math.max(0, ...values));
  const peak = Math.max(...peaks) || (unit === 's' ? 0.01 : 2);
  const increment = increments(unit).find(one => 3 * one >= peak) ?? peak;
  const marks = Array.from({ length: Math.ceil(peak / increment) + 1 }, (_, i) => i * increment);
  const style = getComputedStyle(canvas);
  const axis = { stroke: style.color, font: `11px ${style.fontFamily}`, ticks: { show: false }, grid: { stroke: style.borderTopColor, width: 1 } };
  canvas.replaceChildren();
  const plot = new uPlot({
    width: canvas.clientWidth,
    height: canvas.clientHeight,
    padding: [8, 16, 0, 0],
    legend: { show: false },
    tzDate: time => uPlot.tzDate(new Date(time * 1000), timeZone),
    cursor: { y: false, drag: { x: false }, sync: { key: 'history' } },
    scales: { x: { range: [Math.min(data[0][0], data[0][last] - 24 * step), data[0][last]] }, y: { range: [0, marks.at(-1)] } },
    axes: [
      { ...axis, size: 22, grid: { show: false }, space: (_plot, _axis, from, to, width) => Math.max(50, 59 * width / (to - from)),
        values: (_plot, ticks, _axis, _space, distance) => ticks.map(time => when(time, distance < 86400 ? clock : day)) },
      { ...axis, size: 66, splits: marks, values: marks.map(mark => mark ? format(mark, unit) : '0') }],
    series: [{}, ...lines.map((line, i) => {
      const stroke = getComputedStyle(line.querySelector('i')).color;
      const lone = data[i + 1].flatMap((value, at, all) => value !== null && (all[at - 1] ?? all[at + 1] ?? null) === null ? [at] : []);
      return { stroke, width: 1.5, points: { show: false, filter: lone, size: 4, fill: stroke },
        ...line.dataset.colour === 'limit' ? { dash: [4, 4] } : { fill: stroke.replace(')', ', .08)') } };
    })],
    hooks: { setCursor: [self => show(self.cursor.idx ?? last)] },
  }, data, canvas);
  plots.set(chart, plot);
  show(last);
  Object.assign(canvas, { tabIndex: 0, role: 'img',
    ariaLabel: `Peaks: ${lines.map((line, i) => `${line.dataset.label} ${format(peaks[i], unit)}`).join(', ')}. The arrow keys move through time.` });
  canvas.onfocus = () => { chart.ariaLive = 'polite'; };
  canvas.onblur = () => { chart.ariaLive = null; };
  canvas.onkeydown = event => {
    const time = data[0][(plot.cursor.idx ?? last) + { ArrowLeft: -1, ArrowRight: 1 }[event.key]];
    if (time) {
      plot.setCursor({ left: plot.valToPos(time, 'x'), top: 1 });
    }
  };
};

let library;
const drawAll = async again => {
  const src = document.querySelector('.chart')?.dataset.library;
  if (src) {
    await (library ??= new Promise(onload => document.head.append(Object.assign(document.createElement('script'), { src, onload }))));
  }
  plots.forEach((plot, chart) => {
    if (again || !chart.isConnected) {
      plot.destroy();
      plots.delete(chart);
    }
  });
  [...document.querySelectorAll('.chart')].filter(chart => !plots.has(chart)).forEach(draw);
};
drawAll(false);
document.body.addEventListener('htmx:afterSwap', () => drawAll(false));
addEventListener('resize', () => drawAll(true));
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => drawAll(true));

// Browsers show the title of a bar late, and never on touch.
const tooltip = Object.assign(document.createElement('div'), { className: 'tooltip', ariaHidden: 'true' });
document.addEventListener('pointerover', ({ target, clientX, clientY }) => {
  const title = target.matches('rect') && target.querySelector('title');
  if (title) {
    target.dataset.title = title.textContent;
    title.remove();
  }
  tooltip.remove();
  if (target.matches('rect[data-title]')) {
    tooltip.textContent = target.dataset.title;
    Object.assign(tooltip.style, { left: `${Math.min(clientX, innerWidth - 290)}px`, top: `${clientY + 16}px` });
    document.body.append(tooltip);
  }
});
