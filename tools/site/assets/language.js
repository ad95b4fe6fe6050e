// Shows each snippet in the language that the reader has chosen. It runs before the page is drawn.
const languages = ["Go", "TypeScript", "Python", "Java"]
const page = document.documentElement

function choose(language) {
  page.dataset.language = language
  try {
    localStorage.setItem("language", language)
  } catch {
    // without storage, the choice holds for this page
  }
}

function chosen() {
  try {
    return localStorage.getItem("language")
  } catch {
    return null
  }
}

// A reader who begins with a tutorial has chosen its language.
const ofTutorial = languages.find(language => location.pathname.endsWith(`/docs/${language.toLowerCase()}.html`))
if (chosen() || ofTutorial) choose(chosen() ?? ofTutorial)
else page.dataset.language = languages[0]

addEventListener("click", ({ target }) => {
  if (!target.matches?.(".snippet button")) return
  const top = target.getBoundingClientRect().top
  choose(target.dataset.language)
  scrollBy(0, target.getBoundingClientRect().top - top) // the snippets above have changed their heights
})
