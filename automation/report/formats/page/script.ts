import { Markup } from "../../../../core/base/markup";

/**
 * The HTML report's only script, which a page gets if it has packed messages. It unpacks a fold when the user opens
 * it, and searches all folds. What it unpacks was escaped like the rest of the page.
 */
export const pageScript = new Markup(`
const maxFound = 200;

async function unpack(fold) {
  const bytes = Uint8Array.from(atob(fold.dataset.packed), (char) => char.charCodeAt(0));
  const template = document.createElement("template");
  template.innerHTML = await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).text();
  return template.content;
}

async function open(fold) {
  if (fold.unpacked) return;
  fold.unpacked = true;
  fold.lastElementChild.replaceChildren(await unpack(fold));
}

async function search(exchange, query, isCurrent) {
  const found = [];
  for (const part of exchange.querySelectorAll(".steps [data-packed], .steps .step:not([data-packed] *)")) {
    const steps = part.matches(".step") ? [part] : (await unpack(part)).querySelectorAll(".step");
    if (!isCurrent() || found.length > maxFound) break;
    for (const step of steps) if (step.textContent.toLowerCase().includes(query)) found.push(step);
  }
  return found;
}

document.addEventListener("toggle", ({ target }) => { if (target.dataset.packed) open(target); }, true);

for (const exchange of document.querySelectorAll(".exchange:has(.search)")) {
  const [input, output, steps] = ["input", "output", ".steps"].map((part) => exchange.querySelector(part));
  const results = Object.assign(document.createElement("div"), { className: "results" });
  steps.after(results);
  exchange.querySelector(".search").hidden = false;
  const show = (found) => {
    steps.hidden = found !== undefined;
    results.replaceChildren(...(found ?? []).slice(0, maxFound).map((step) => step.cloneNode(true)));
    for (const marked of results.querySelectorAll("[id]")) marked.removeAttribute("id");
    const count = found?.length > maxFound ? "the first " + maxFound + " lines" : found?.length === 1 ? "1 line" : found?.length + " lines";
    const lacking = steps.querySelector(".omitted") ? ", apart from those that do not fit in this page" : "";
    output.value = found === undefined ? "" : count + lacking;
  };
  input.addEventListener("input", async () => {
    const typed = input.value;
    const query = typed.trim().toLowerCase();
    if (query === "") return show(undefined);
    output.value = "searching…";
    const found = await search(exchange, query, () => input.value === typed);
    if (input.value === typed) show(found);
  });
  // A link to a difference must not lead into the hidden sequence.
  exchange.parentElement.querySelector(".difference")?.addEventListener("click", ({ target }) => {
    if (!target.matches("a")) return;
    input.value = "";
    show(undefined);
  });
}
`);
