// The half of Crawler that runs in each page: it finds the controls, and says when the page has come to rest.
window.crawler = (() => {
  const DESTRUCTIVE = /\/(remove|delete|cancel|disable|revoke|drop|detachments|unschedule|purge|dismiss|stop|draining)$/;
  const HARMLESS = /\/links\/|\/dead-letters\/(?!all)/;
  const loaded = new WeakSet();
  const ages = new WeakMap();
  let round = 0;
  let chosen;
  let aimed;
  let changed = false;

  const requestOf = control => control.getAttribute('hx-post') ?? control.getAttribute('hx-get');
  const buttonOf = control => control.matches('form') ? [...control.querySelectorAll('button')].find(one => one.type === 'submit') : control;
  const fields = () => [...chosen.matches('form') ? chosen.querySelectorAll('input[name], textarea[name]') : []]
    .filter(field => !['hidden', 'checkbox'].includes(field.type));
  const general = path => path.replace(/^\/(objects|protection|jobs|nodes\/jobs|functions\/default|policies(?!\/lifecycles))\/[^/]+/, '/$1/*')
    .replace(/\/[^/]*\d[^/]*|\/[A-Z]{12,}/g, '/*');

  // Controls with the same name do the same to different things, and one of them is used.
  const nameOf = control => {
    const request = requestOf(control) ?? (control.matches('form') ? control.getAttribute('action') ?? location.pathname : null);
    if (request === null) {
      return control.matches('.sort') ? 'sort' : `${control.dataset.dialog?.replace(/-.*/, '') ?? ''} ${control.textContent.replace(/\d/g, '').trim()}`;
    }
    const url = new URL(request, location);
    const inputs = [...control.closest('form')?.elements ?? []].map(field => field.name).filter(name => name && name !== 'bill');
    return [general(url.pathname), ...[...url.searchParams.keys()].filter(key => !['view', 'etag'].includes(key)), ...new Set(inputs)].join(' ');
  };

  const controls = () => [...document.querySelectorAll('main form, main button, main a[hx-get], body > dialog form, body > dialog button')]
    .filter(control => control.matches('form') ? buttonOf(control) && !requestOf(buttonOf(control)) : requestOf(control) || control.type !== 'submit' || !control.form)
    .filter(control => !control.closest('[hidden]') && (!buttonOf(control).disabled || control.matches('[data-selection]') && document.querySelector('#keys tbody input')));

  const isDestructive = control => requestOf(control) !== null && !HARMLESS.test(requestOf(control))
    && (buttonOf(control).matches('.danger') || DESTRUCTIVE.test(requestOf(control).split('?')[0]));

  document.addEventListener('htmx:afterRequest', ({ detail }) => loaded.add(detail.requestConfig?.elt ?? detail.elt));
  // A refresh would replace the chosen control between two steps.
  for (const name of ['htmx:beforeRequest', 'htmx:beforeSwap']) {
    document.addEventListener(name, event => chosen && isRefresh(event) && event.preventDefault());
  }
  new MutationObserver(() => { changed = true; }).observe(document, { subtree: true, childList: true, attributes: true });
  document.addEventListener('input', () => { changed = true; });
  document.addEventListener('focusin', ({ target }) => { changed ||= target.matches('textarea'); });

  // The layout may shift between aiming and clicking. The click then goes to the element that was meant.
  addEventListener('click', event => {
    const meant = aimed;
    aimed = undefined;
    if (meant && !meant.contains(event.target)) {
      event.preventDefault();
      event.stopImmediatePropagation();
      meant.click();
    }
  }, true);

  const centerOf = element => {
    const box = element.getBoundingClientRect();
    return [box.left + box.width / 2, box.top + box.height / 2];
  };
  const isInView = element => element.contains(document.elementFromPoint(...centerOf(element)));

  return {
    // Gives up after a second, because the caller has the deadline.
    poll: async condition => {
      for (let tries = 0; tries < 100; tries++) {
        const value = condition();
        if (value) {
          return value;
        }
        await new Promise(resolve => setTimeout(resolve, 10));
      }
      return null;
    },

    aim: selector => {
      const element = document.querySelector(selector);
      if (element && !isInView(element)) {
        element.scrollIntoView({ block: 'center', inline: 'center' });
      }
      aimed = element && !element.disabled && isInView(element) ? element : undefined;
      return aimed && centerOf(aimed);
    },

    alerts: () => [...document.querySelectorAll('[role=alert]')].map(alert => alert.textContent),

    isAtRest: () => document.readyState === 'complete' && !document.querySelector('.htmx-request, .htmx-settling, .htmx-added')
      && [...document.querySelectorAll('[hx-trigger]')].every(part => !/\bload\b/.test(part.getAttribute('hx-trigger')) || loaded.has(part))
      && !/Planning|Surveying/.test(document.querySelector('#now .badge, #survey [role=status]')?.textContent)
      && document.querySelector('.preview')?.textContent !== 'Loading…',

    links: () => [...document.querySelectorAll('a[href]')].filter(link => link.origin === location.origin).map(link => link.pathname + link.search),

    // Controls that an answer has brought come first, before the next answer replaces them.
    choose: ({ used, destructive, spared }) => {
      round++;
      const all = controls();
      all.forEach(control => ages.has(control) || ages.set(control, round));
      const open = all.filter(control => !used.includes(nameOf(control)) && !new RegExp(spared).test(requestOf(control) ?? '')
        && !(control.elements?.type && control.elements.type.value !== 'directory'));
      chosen = (destructive ? open.reverse() : open.filter(control => !isDestructive(control)))
        .sort((one, other) => ages.get(other) - ages.get(one) || one.matches('[data-close]') - other.matches('[data-close]'))[0];
      document.querySelector('[data-chosen]')?.removeAttribute('data-chosen');
      if (!chosen) {
        return { left: open.map(nameOf) };
      }
      buttonOf(chosen).dataset.chosen = '';
      return { left: open.map(nameOf), name: nameOf(chosen), request: requestOf(chosen), isForm: chosen.matches('form'), hasFile: Boolean(chosen.querySelector('[type=file]')),
        hasText: fields().some(field => ['text', 'textarea'].includes(field.type)) };
    },

    // Returns the opener of the control's dialog, for a real click.
    reveal: () => {
      const dialog = chosen.closest('dialog');
      document.querySelectorAll('dialog[open]').forEach(other => other === dialog || other.close());
      const box = [...document.querySelectorAll('#keys tbody input')].pop();
      if (box && !box.checked) {
        box.click();
      }
      const opener = dialog && !dialog.open ? `[data-dialog="${dialog.id}"]` : null;
      for (const start of [buttonOf(chosen), opener && document.querySelector(opener)]) {
        for (let details = start?.closest('details'); details; details = details.parentElement.closest('details')) {
          details.open = true;
        }
      }
      return opener && document.querySelector(`${opener}:enabled`) ? opener : opener && 'none';
    },

    // A field gets the last value whose key matches "REQUEST FIELD", and otherwise keeps what the page proposes.
    fill: ({ values, bad }) => {
      for (const field of fields()) {
        const given = values.findLast(([key]) => new RegExp(`${key}$`).test(`${location.search}${requestOf(chosen)?.split('?')[0] ?? chosen.getAttribute('action')} ${field.name}`));
        field.value = bad && ['text', 'textarea'].includes(field.type) && !field.pattern ? '<b>? !' : given?.[1] ?? field.defaultValue;
      }
      chosen.querySelectorAll('[name=inside]').forEach(box => { box.checked = true; });
      chosen.querySelectorAll('[name=scheme]').forEach(select => { select.value = 'smtp+plain'; });
      changed = false;
      return chosen.matches('form') && !chosen.checkValidity() ? `invalid: ${fields().filter(field => !field.validity.valid).map(field => field.name)}` : crawler.input();
    },

    closeOwnDialog: () => document.getElementById(chosen.dataset.dialog)?.close(),
    input: () => JSON.stringify(fields().map(field => field.value)),
    hasLeft: () => document.body && !document.body.dataset.before,
    hasChanged: () => changed,

    failure: () => {
      const failure = [...document.querySelectorAll('.failure')].find(one => one.pressed);
      if (!failure) {
        return null;
      }
      const box = failure.getBoundingClientRect();
      const isBeside = failure.closest('dialog') || Math.abs(box.top - buttonOf(chosen).getBoundingClientRect().bottom) < 200;
      return (isInView(failure) && isBeside ? '' : 'out of view: ') + failure.textContent;
    },
  };
})();
