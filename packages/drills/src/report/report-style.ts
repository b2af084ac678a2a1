// The style sheet of the HTML reports, for projectors, phones and paper, in light and dark mode.

export const reportStyle = `
  :root {
    color-scheme: light dark;
    --ground: #fff; --text: #1c2430; --quiet: #5b6779; --line: #d9dfe8; --blue: #3b79c4; --red: #c62f22;
    --orange: #d48806; --green: #23803c; --shade: #f6e3e1; --on: #fff;
  }
  @media (prefers-color-scheme: dark) {
    :root {
      --ground: #141a22; --text: #e6ebf2; --quiet: #a0acbd; --line: #364152; --blue: #6ea8ee; --red: #ff8175;
      --orange: #f0b445; --green: #6fce8a; --shade: #3a2327; --on: #141a22;
    }
  }
  body {
    margin: 0 auto; padding: 1.5rem clamp(1rem, 4vw, 3rem) 4rem; max-width: 72rem; background: var(--ground);
    color: var(--text); font: 1.0625rem/1.55 system-ui, "Helvetica Neue", Arial, sans-serif;
    overflow-wrap: break-word;
  }
  h1 { font-size: 2rem; line-height: 1.2; margin: 0 0 .5rem; }
  h2 { font-size: 1.4rem; margin: 2.5rem 0 .75rem; }
  h3 { font-size: 1.1rem; margin: 1.5rem 0 .5rem; }
  .quiet { color: var(--quiet); font-weight: 400; }
  .outcome { font-size: 1.1rem; padding: .15em .6em; border-radius: 1em; color: var(--on); vertical-align: middle; }
  .outcome.passed { background: var(--green); }
  .outcome.failed { background: var(--red); }
  .outcome.none { background: var(--quiet); }
  .facts { display: flex; flex-wrap: wrap; gap: .75rem 2.5rem; margin: 0 0 1rem; }
  .facts div { display: flex; flex-direction: column-reverse; }
  .facts dd { margin: 0; font-size: 1.9rem; font-weight: 650; line-height: 1.2; }
  .facts dt { color: var(--quiet); }
  figure { margin: 0; overflow-x: auto; }
  figcaption { color: var(--quiet); display: flex; flex-wrap: wrap; gap: 0 1.25rem; }
  .key::before {
    content: ""; display: inline-block; width: .8em; height: .8em; margin-right: .4em; background: var(--blue);
  }
  .key.retries::before { background: var(--orange); }
  .key.failed::before { background: var(--red); }
  .key.median::before, .key.p99::before { height: .2em; vertical-align: middle; }
  .key.p99::before { background: var(--text); }
  .timeline { width: 100%; min-width: 44rem; font-size: 13px; }
  .timeline text { fill: var(--text); }
  .timeline .name { font-weight: 600; }
  .timeline .mark { fill: var(--quiet); font-size: 12px; }
  .timeline .inside { fill: var(--on); font-weight: 600; }
  .timeline .shade { fill: var(--shade); opacity: .6; }
  .timeline .fault, .timeline .failed { fill: var(--red); }
  .timeline .answered { fill: var(--blue); opacity: .75; }
  .timeline .retries { fill: var(--orange); }
  .timeline .axis, .timeline .grid { stroke: var(--line); }
  .timeline path { fill: none; stroke-width: 2; }
  .timeline .median { stroke: var(--blue); }
  .timeline .p99 { stroke: var(--text); }
  table { border-collapse: collapse; margin: 1rem 0; font-variant-numeric: tabular-nums; }
  th, td { text-align: left; padding: .3rem 1.25rem .3rem 0; border-bottom: 1px solid var(--line); }
  th:last-child, td:last-child { padding-right: 0; }
  @media (max-width: 40rem) { th, td { padding-right: .75rem; } }
  .scroll, .wide { overflow-x: auto; }
  .wide { font-size: .9rem; }
  .wide td { white-space: nowrap; }
  details { border: 1px solid var(--line); border-radius: .5rem; padding: .75rem 1rem; margin: .5rem 0; }
  summary { cursor: pointer; }
  img { max-width: 100%; margin: .75rem 0; display: block; border-radius: .5rem; }
  .results { list-style: none; padding: 0; }
  .results li { padding: .35rem 0; overflow-wrap: anywhere; }
  .results span { display: inline-block; min-width: 5rem; font-weight: 650; }
  pre, .why { white-space: pre-wrap; overflow-wrap: anywhere; }
  .good { color: var(--green); }
  .bad { color: var(--red); }
  .open { color: var(--orange); }
  @media print { details > * { display: block; } }
`;
