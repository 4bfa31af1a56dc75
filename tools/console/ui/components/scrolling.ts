/** A `ref`. The keyboard can scroll only what has the focus, but what fits should not be a tab stop. */
export function focusableWhileScrolling(element: HTMLDivElement): () => void {
  const observer = new ResizeObserver(() => {
    const { scrollWidth, clientWidth, scrollHeight, clientHeight } = element;
    if (scrollWidth > clientWidth || scrollHeight > clientHeight) element.tabIndex = 0;
    else element.removeAttribute('tabindex');
  });
  for (const observed of [element, ...element.children]) observer.observe(observed);
  return () => observer.disconnect();
}
