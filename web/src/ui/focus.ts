/** Returns the element that has the focus. For a widget, the document knows only its outermost host. */
export function activeElement(): Element | null {
  let element = document.activeElement;
  if (import.meta.env.WIDGET) while (element?.shadowRoot?.activeElement) element = element.shadowRoot.activeElement;
  return element;
}
