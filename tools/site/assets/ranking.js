// Sets MiniSearch up for the manual: what counts as the same word, and which sections come first.

/** @typedef {{url: string, title: string, heading: string, text: string, keywords: string}} Section */
/** @typedef {{word: string, synonyms: string[], names: string[], url: string}} Term */

/** The first pattern that matches the address of a section gives its weight. @type {[RegExp, number][]} */
const pageWeights = [
  [/^docs\/(guides\/|recipes)/, 2],
  [/^docs\/(operat|concepts\/)/, 1.5],
  [/^(docs\/(decisions|internals)\/|CHANGELOG)/, 0.3],
  [/^docs\/(api|parts)\//, 0.7],
  [/./, 1],
]

const fillerWord = /^(how|to|do|i|an?|the|my|of|in|is|what)$/i

/** @type {(text: string) => string[]} */
const words = text => text.match(/[\p{L}\p{N}][\p{L}\p{N}_-]*/gu) ?? []

/** Makes one word of ActOn and act_on, of timeout and time-out, and of a noun and its plural. @type {(word: string) => string} */
const normalize = word => word.toLowerCase().replace(/[_-]/g, "").replace(/(?<=..)ies$/, "y").replace(/(?<=..[^s])s$/, "")

/** @type {(text: string) => string} */
const phrase = text => ` ${words(text).map(normalize).join(" ")} `

/**
 * Indexes the manual, and returns a function that finds the sections with all words of a query, the best first.
 * @param {{sections: Section[], glossary: Term[]}} manual
 * @returns {Promise<(query: string) => (Section & {terms: string[]})[]>}
 */
window.indexManual = async ({ sections, glossary }) => {
  const index = new MiniSearch({
    fields: ["title", "heading", "keywords", "text"],
    tokenize: words,
    processTerm: word => (/[_-]/.test(word) ? [word, ...word.split(/[_-]+/)].map(normalize) : normalize(word)),
    searchOptions: {
      processTerm: word => (fillerWord.test(word) ? null : normalize(word)),
      combineWith: "AND",
      prefix: word => word.length > 2,
      boost: { heading: 3, keywords: 6 },
    },
  })
  await index.addAllAsync(sections.map((section, id) => ({ ...section, id })), { chunkSize: 200 })
  const weights = sections.map(({ url }) => pageWeights.find(([pattern]) => pattern.test(url))[1])
  const headings = sections.map(({ heading }) => phrase(heading))

  return input => {
    const text = input.replace(/\bpawl\.(?=\w)/gi, "") // the references list names without their package
    const typed = phrase(text)
    // "activity timeout" also searches for "action timeout".
    const inOurWords = glossary.flatMap(({ word, synonyms }) =>
      synonyms.map(phrase).filter(synonym => typed.includes(synonym)).map(synonym => typed.replace(synonym, ` ${word} `)))
    const query = {
      combineWith: "OR",
      queries: [
        { combineWith: "AND", queries: [text] },
        ...inOurWords.map(variant => ({ combineWith: "AND", queries: [variant], boostTerm: () => 0.3 })),
      ],
    }
    // A query that is a whole term of the glossary leads to the section which explains that term. A whole heading comes next.
    const isTyped = name => phrase(name).replaceAll(" ", "") === typed.replaceAll(" ", "")
    const explaining = glossary.filter(term => [term.word, ...term.synonyms, ...term.names].some(isTyped)).map(term => term.url)
    const boostDocument = id => weights[id] * (explaining.includes(sections[id].url) ? 20 : headings[id] === typed ? 3 : 1)
    const exact = index.search(query, { boostDocument })
    const found = exact.length ? exact : index.search(query, { boostDocument, fuzzy: word => word.length > 4 && 0.2 })
    return found.map(({ id, terms }) => ({ ...sections[id], terms }))
  }
}
