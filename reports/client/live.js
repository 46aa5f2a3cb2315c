/**
 * Asks the server once a second how the runs under way are doing. When one has ended, its report is shown, or the list
 * if there is none.
 */
const everyMs = 1000;

export function followRuns() {
  for (const card of document.querySelectorAll('[data-live]')) follow(card);
}

async function follow(card) {
  const [done, text] = [card.querySelector('.done'), card.querySelector('p')];
  for (;;) {
    let state;
    try {
      state = await (await fetch(`/live?${new URLSearchParams({ run: card.dataset.live })}`)).json();
    } catch {
      text.textContent = 'The harness has stopped answering. If the run has ended, its report is in its directory.';
      return;
    }
    if (state.ended) {
      location.assign(state.report ?? '/');
      return;
    }
    done.style.width = `${Math.min(100, state.share * 100)}%`;
    text.textContent = state.text;
    await new Promise((resolve) => setTimeout(resolve, everyMs));
  }
}
