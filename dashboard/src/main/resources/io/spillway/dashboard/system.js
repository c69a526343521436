// A refresh that was already under way must not close a dialog.
document.body.addEventListener('htmx:beforeSwap', event => {
  if (event.detail.target.matches('#now:has(dialog[open])')) {
    event.detail.shouldSwap = false;
  }
});
