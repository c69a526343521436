// Keeps open pages true. #now refreshes itself, and a main element with data-live is replaced whenever it has changed.
const REFRESH_MILLIS = 5000;
const main = document.getElementById('main');
let served = main.innerHTML;
let edited = false;
main.addEventListener('input', ({ target }) => { edited ||= Boolean(target.form); });

// A page refreshes itself only while somebody can see it, and not under the hands of one who types.
document.body.addEventListener('htmx:beforeRequest', event => {
  if (isRefresh(event) && (document.hidden || document.querySelector('.canvas:hover')
    || document.activeElement?.matches('#now :focus-visible:not(button, a), :is(.tools, dialog) *')
    || event.detail.target !== main && document.activeElement?.matches('details[open] *'))) {
    event.preventDefault();
  }
});

// A refresh must not close a dialog, or take a control away before its answer has come. An open section stays
// open if it has an ID; any other holds the refresh back, and the page says so.
document.body.addEventListener('htmx:beforeSwap', event => {
  const { target, serverResponse } = event.detail;
  if (!isRefresh(event)) {
    return;
  }
  if (target.querySelector('dialog[open], :is(button, form).htmx-request')) {
    event.preventDefault();
  } else if (target === main) {
    const page = new DOMParser().parseFromString(serverResponse, 'text/html');
    const current = page.getElementById('main').innerHTML;
    if (current === served || edited || !getSelection().isCollapsed
      || main.querySelector('details[open]:not([id]), :is(.answer, #content):not(:empty), :is(input, select, textarea):focus')) {
      event.preventDefault();
      if (current !== served && (edited || main.querySelector('.answer:not(:empty), details[open]:not([id])'))) {
        Object.assign(silent, { textContent: 'This page has changed. Reload it to see the current figures.', hidden: false });
      }
    } else {
      served = current;
      main.querySelectorAll('details[open]').forEach(({ id }) => page.getElementById(id)?.setAttribute('open', ''));
      event.detail.serverResponse = page.documentElement.outerHTML;
    }
  }
});

// A control is known by what it does, so that the focus never passes to the same button of another row.
const purposeOf = control => JSON.stringify([
  control.tagName,
  control.getAttribute('href') ?? control.textContent.replace(/\d/g, ''),
  ...[control, control.form, ...control.form?.querySelectorAll('[type=hidden]') ?? []].flatMap(
    part => ['hx-post', 'hx-get', 'data-dialog', 'name', 'value'].map(name => part?.getAttribute(name))),
]);
const findControls = purpose => [...main.querySelectorAll('a, button, summary, input, [tabindex]')].filter(one => purposeOf(one) === purpose);

// htmx itself keeps the focus only for elements with an id. A table gets its buttons only when the swap settles.
document.body.addEventListener('htmx:beforeSwap', event => {
  if (isRefresh(event) && !event.defaultPrevented && main.contains(document.activeElement)) {
    const purpose = purposeOf(document.activeElement);
    const position = findControls(purpose).indexOf(document.activeElement);
    const restore = () => document.activeElement === document.body && findControls(purpose)[position]?.focus({ preventScroll: true });
    ['htmx:afterSwap', 'htmx:afterSettle'].forEach(name => document.body.addEventListener(name, restore, { once: true }));
  }
});

if (main.matches('[data-live]')) {
  const url = `${location.pathname}?refresh${location.search.replace('?', '&')}`;
  // The banner reports a failure.
  setInterval(() => htmx.ajax('GET', url, { source: main, target: main, select: '#main > *' }).catch(() => {}), REFRESH_MILLIS);
}

// Asked separately, so that no page waits for the status.
const countAlarms = async () => {
  const badges = document.querySelectorAll('[data-alarms]');
  const alarms = badges.length ? await fetch('/alerts/severities?refresh').then(response => response.json()).catch(() => ['?']) : [];
  badges.forEach(badge => {
    badge.textContent = alarms.includes('?') ? '?' : alarms.length || '';
    badge.className = alarms.length ? `badge ${alarms.includes('critical') ? 'bad' : 'warn'}` : '';
  });
};
countAlarms();

// The appliance tells when something has changed. A page that nobody sees holds no connection for it: a browser opens only
// six to one server, and the seventh page would not load.
let news;
const listen = () => {
  if (document.hidden || !document.getElementById('now')) {
    news?.close();
    news = undefined;
  } else if (!news) {
    news = new EventSource('/live?refresh');
    news.addEventListener('news', countAlarms);
    news.addEventListener('news', () => document.getElementById('now')?.dispatchEvent(new Event('news')));
  }
};
document.addEventListener('visibilitychange', listen);
listen();

// When the appliance is silent, its last figures stay, pale, and say since when.
const silent = document.getElementById('silent');
const showSilence = isSilent => {
  if (isSilent && !document.body.matches('.silent')) {
    const since = new Date().toLocaleTimeString('en-GB', { timeZone: applianceZone, hour: '2-digit', minute: '2-digit', timeZoneName: 'short' });
    silent.textContent = `No answer since ${since}. The figures below are out of date.`;
  }
  silent.hidden = !isSilent;
  document.body.classList.toggle('silent', isSilent);
};
document.body.addEventListener('htmx:sendError', event => isRefresh(event) && showSilence(true));
document.body.addEventListener('htmx:beforeOnLoad', event => isRefresh(event) && showSilence(event.detail.xhr.status >= 400));

// A target's badge follows its probe. A pass restores the state that the page was loaded with.
document.body.addEventListener('htmx:load', ({ target }) => {
  const badge = target.dataset.probe && target.closest('.target')?.querySelector('h2 .badge');
  if (badge) {
    badge.loaded ??= { className: badge.className, textContent: badge.textContent };
    Object.assign(badge, target.dataset.probe === 'failed' ? { className: 'badge bad', textContent: 'Probe failed' } : badge.loaded);
    countAlarms();
  }
});
