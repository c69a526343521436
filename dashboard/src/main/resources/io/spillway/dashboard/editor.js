// The editor: line numbers beside the text, a way from a mistake to its line, and words that complete themselves.
const editor = () => document.querySelector('.editor textarea');

const number = () => {
  const lines = document.querySelector('.editor .lines');
  lines.textContent = editor().value.split('\n').map((_, index) => index + 1).join('\n');
  lines.scrollTop = editor().scrollTop;
};

// What stands before the cursor and could be the beginning of a word.
const begun = text => /(?:folder\(\d+\)|[A-Za-z])[\w.-]*$/.exec(text.value.slice(0, text.selectionStart))?.[0] ?? '';

const complete = word => {
  const text = editor();
  text.focus();
  text.setRangeText(word, text.selectionStart - begun(text).length, text.selectionStart, 'end');
  text.dispatchEvent(new Event('input', { bubbles: true }));
};

const suggest = () => {
  const list = document.querySelector('.words');
  const start = begun(editor()).toLowerCase();
  const found = start.length < 2 ? [] : list.dataset.words.replaceAll('folder(1)', /^folder\(\d+\)/.exec(start)?.[0] ?? 'folder(1)').split(' ')
    .filter(word => word.toLowerCase().includes(start) && word.toLowerCase() !== start)
    .sort((one, other) => other.toLowerCase().startsWith(start) - one.toLowerCase().startsWith(start)).slice(0, 6);
  list.replaceChildren(...found.map(word => {
    const button = document.createElement('button');
    button.type = 'button';
    button.className = 'quiet';
    button.textContent = word;
    button.addEventListener('click', () => complete(word));
    return button;
  }));
};

document.addEventListener('input', event => {
  if (event.target === editor()) {
    number();
    suggest();
    // What stands beside the text belongs to an older one until the next is counted.
    document.querySelectorAll('#bill, #plan').forEach(part => part.classList.add('old'));
    document.querySelectorAll('#plan button').forEach(button => { button.disabled = true; });
    // It was to count a text that stands here no more; the next check decides whether this one is worth counting.
    document.querySelectorAll('#check [hx-post]').forEach(request => request.remove());
  }
});
document.addEventListener('scroll', event => {
  if (event.target === editor()) {
    document.querySelector('.editor .lines').scrollTop = event.target.scrollTop;
  }
}, true);
document.addEventListener('keydown', event => {
  if (event.target === editor() && event.ctrlKey && event.code === 'Space') {
    event.preventDefault();
    suggest();
    const first = document.querySelector('.words button');
    if (first) {
      complete(first.textContent);
    }
  }
});
document.addEventListener('click', event => {
  const line = event.target.closest('[data-line]');
  if (line) {
    const before = editor().value.split('\n').slice(0, line.dataset.line - 1).join('\n').length;
    const at = before + (line.dataset.line > 1 ? 1 : 0) + Math.max(0, line.dataset.column - 1);
    editor().focus();
    editor().setSelectionRange(at, at);
  }
});

// A plan that has expired, or that another change has outdated, is made again.
document.body.addEventListener('refused', ({ target, detail }) => {
  if (editor() && target.matches('#plan button') && !detail.declined
    && ([404, 409].includes(detail.status) || detail.message.includes('plan it again'))) {
    htmx.trigger(editor(), 'outdated');
  }
});
document.body.addEventListener('htmx:load', () => {
  if (editor()) {
    number();
  }
});
document.body.addEventListener('htmx:afterSwap', event => {
  if (['bill', 'plan'].includes(event.detail.target.id)) {
    event.detail.target.classList.remove('old');
  }
});
