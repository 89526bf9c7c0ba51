// Tells when the cluster has changed. A browser opens six connections to a server at most, so one
// tab follows the stream of events, and tells the others.

const NAME = 'pipam-events';
const RETRY_MILLISECONDS = 2000;

/** @param {() => void} changed Called at each event, and whenever the stream has ended. */
async function follow(changed) {
  for (;;) {
    try {
      const response = await fetch('/v1/events?follow=true&new=true');
      const reader = response.ok && response.body ? response.body.getReader() : null;
      while (reader) {
        const { done } = await reader.read();
        if (done) break;
        // Also at the empty line that begins the stream: a change may have come before it.
        changed();
      }
    } catch (error) {
      // The view finds out what is wrong, when it is shown again.
    }
    changed();
    await new Promise((resolve) => setTimeout(resolve, RETRY_MILLISECONDS));
  }
}

/** @param {() => void} changed */
export function followEvents(changed) {
  const tabs = new BroadcastChannel(NAME);
  tabs.onmessage = changed;
  // The lock passes to another tab when this one is closed.
  navigator.locks.request(NAME, () =>
    follow(() => {
      tabs.postMessage(null);
      changed();
    }),
  );
}
