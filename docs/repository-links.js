// Some pages link to source files, which the repository has and the book doesn't. Show their paths instead of dead links.
for (const link of document.querySelectorAll("main a[href]")) {
  const target = link.getAttribute("href");
  const repository = `${path_to_root}../`;
  if (target.startsWith(repository)) {
    const path = document.createElement("code");
    path.textContent = target.slice(repository.length).replace(/\.html(#.*)?$/, ".md");
    const namesPath = path.textContent.includes(link.textContent);
    link.replaceWith(...(namesPath ? [path] : [...link.childNodes, " (", path, ")"]));
  }
}
