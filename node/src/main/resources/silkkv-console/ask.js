// Asks the node that served the page.

/** A failure has the status of the answer, if there was one. */
export async function get(path, timeoutMillis) {
  const token = sessionStorage.getItem("token");
  const response = await fetch(`console/${path}`, {
    headers: token ? { Authorization: `Bearer ${token}` } : {},
    signal: AbortSignal.timeout(timeoutMillis),
  });
  if (!response.ok) {
    throw Object.assign(new Error((await response.text()).trim()), { status: response.status });
  }
  return response.json();
}

export const reason = (failure) => (failure.status ? `The node says: ${failure.message}.` : "The node does not answer.");
