// Every table of some length sorts, filters and can be saved. What a person has set outlasts a refresh of the page.
// A table that shows only a part of its rows is marked data-plain, and leaves all that to the server.
const kept = new Map();
const units = { B: 0, KiB: 1, MiB: 2, GiB: 3, TiB: 4, PiB: 5 };

const value = cell => {
  const time = cell.querySelector('time');
  const text = cell.textContent.trim();
  const size = /^(?:over |under )?([\d.,]+) ?(B|KiB|MiB|GiB|TiB|PiB|million|%)?(?:\s|$)/.exec(text);
  return time ? Date.parse(time.dateTime)
    : size ? Number(size[1].replaceAll(',', '')) * (size[2] === 'million' ? 1e6 : 1024 ** (units[size[2]] ?? 0))
      : text.toLowerCase();
};

const compare = (one, other) => typeof one === typeof other
  ? (typeof one === 'number' ? one - other : one.localeCompare(other))
  : typeof one === 'number' ? -1 : 1;

const arrange = (table, state) => {
  const body = table.tBodies[0];
  const rows = [...body.rows];
  table.querySelectorAll('th').forEach((head, column) => {
    head.setAttribute('aria-sort', column !== state.column ? 'none' : state.down ? 'descending' : 'ascending');
  });
  if (state.column !== undefined) {
    const keys = new Map(rows.map(row => [row, row.cells[state.column] ? value(row.cells[state.column]) : '']));
    rows.sort((one, other) => (state.down ? -1 : 1) * compare(keys.get(one), keys.get(other)));
    body.append(...rows);
  }
  rows.forEach(row => { row.hidden = !row.textContent.toLowerCase().includes(state.find ?? ''); });
};

const save = table => {
  const cell = one => (one.querySelector('time')?.dateTime ?? one.innerText).trim().replace(/\s+/g, ' ');
  // A spreadsheet would carry out a text that begins like a formula.
  const quoted = text => `"${(/^[=+@-]/.test(text) ? `'${text}` : text).replaceAll('"', '""')}"`;
  const lines = [...table.rows].filter(row => !row.hidden).map(row => [...row.cells].map(one => quoted(cell(one))).join(','));
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([lines.join('\r\n')], { type: 'text/csv' }));
  link.download = `${document.title.split(' – ')[0]}.csv`;
  link.click();
  URL.revokeObjectURL(link.href);
};

const equip = () => document.querySelectorAll('main table:not([data-equipped], [data-plain])').forEach(table => {
  table.dataset.equipped = '';
  if (table.tBodies[0].rows.length < 3) {
    return;
  }
  const heading = one => [...one.querySelectorAll('th')].map(head => head.textContent).join();
  const alike = [...document.querySelectorAll('main table')].filter(one => heading(one) === heading(table));
  const name = heading(table) + alike.indexOf(table);
  const state = kept.get(name) ?? {};
  kept.set(name, state);
  table.querySelectorAll('th').forEach((head, column) => {
    const button = document.createElement('button');
    button.type = 'button';
    button.className = 'sort';
    button.append(...head.childNodes);
    button.addEventListener('click', () => {
      state.down = state.column === column && !state.down;
      state.column = column;
      arrange(table, state);
    });
    head.append(button);
  });
  const tools = document.createElement('div');
  tools.className = 'tools';
  if (table.tBodies[0].rows.length > 8) {
    const find = document.createElement('input');
    find.type = 'search';
    find.placeholder = 'Show rows with';
    find.setAttribute('aria-label', 'Show rows with');
    find.value = state.find ?? '';
    find.addEventListener('input', () => {
      state.find = find.value.toLowerCase();
      arrange(table, state);
    });
    tools.append(find);
  }
  const button = document.createElement('button');
  button.type = 'button';
  button.className = 'quiet';
  button.textContent = 'Save as CSV';
  button.addEventListener('click', () => save(table));
  tools.append(button);
  // What narrows a long table stands where one begins to read.
  (tools.children.length > 1 ? table.before : table.after).call(table, tools);
  arrange(table, state);
});

document.body.addEventListener('htmx:load', equip);
equip();
