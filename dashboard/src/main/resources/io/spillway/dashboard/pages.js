document.addEventListener('click', event => {
  document.getElementById(event.target.closest('[data-dialog]')?.dataset.dialog)?.showModal();
  event.target.closest('[data-close]')?.closest('dialog').close();
});

// Prices are entered in a dialog, so that a policy's draft stays.
document.addEventListener('click', ({ target }) => {
  if (target.matches('[data-prices]')) {
    const dialog = document.body.appendChild(Object.assign(document.createElement('dialog'), { ariaLabel: 'Prices', onclose: () => dialog.remove() }));
    const content = dialog.appendChild(document.createElement('div'));
    content.setAttribute('hx-get', '/prices');
    content.setAttribute('hx-trigger', 'load');
    htmx.process(content);
    dialog.showModal();
    dialog.addEventListener('priced', () => document.getElementById('sheet') ? dialog.close() : location.reload());
  }
});
