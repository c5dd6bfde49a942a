// The only way in which data reaches the page. Strings become text nodes, never markup.

export const $ = (id) => document.getElementById(id);

/** An element from "tag.class.class" and its children; empty ones are left out. */
export function el(name, ...children) {
  const [tag, ...classes] = name.split(".");
  const element = document.createElement(tag);
  element.classList.add(...classes.filter(Boolean));
  element.append(...children.flat().filter((child) => child || child === 0));
  return element;
}

export const titled = (element, title) => Object.assign(element, { title });

export const chip = (tone, text) => el(`span.chip.${tone}`, text);

export function meter(part, tone) {
  const filled = el("span");
  filled.style.width = `${Math.round(100 * Math.min(1, part))}%`;
  return el(`span.meter.${tone}`, filled);
}

export const spanning = (cell, colSpan) => Object.assign(cell, { colSpan });

export const emptyRow = (columns, text) => el("tr", spanning(el("td.empty", text), columns));

/** The content security policy allows a style only as a property. */
function copyAttributes(from, to) {
  for (const name of new Set([...from.getAttributeNames(), ...to.getAttributeNames()])) {
    if (!from.hasAttribute(name)) {
      to.removeAttribute(name);
    } else if (name === "style") {
      to.style.cssText = from.style.cssText;
    } else if (from.getAttribute(name) !== to.getAttribute(name)) {
      to.setAttribute(name, from.getAttribute(name));
    }
  }
}

/** Makes these the children. Elements stay where they can, and with them focus, selection, a tooltip and a click under way. */
export function fill(parent, children) {
  const wanted = children.filter(Boolean).map((child) => (child instanceof Node ? child : new Text(child)));
  wanted.forEach((child, i) => {
    const old = parent.childNodes[i];
    if (!old) {
      parent.append(child);
    } else if (old instanceof Element && old.tagName === child.tagName) {
      copyAttributes(child, old);
      fill(old, [...child.childNodes]);
    } else if (!old.isEqualNode(child)) {
      old.replaceWith(child);
    }
  });
  while (parent.childNodes.length > wanted.length) {
    parent.lastChild.remove();
  }
}
