// The style sheet that the HTML reports share, for projectors, phones and paper, in light and dark mode.

export const reportStyle = `
  :root {
    color-scheme: light dark;
    --ground: #fff; --text: #1c2430; --quiet: #566275; --line: #d9dfe8; --edge: #98a3b5; --blue: #2f6cb5;
    --red: #bd2a1e; --amber: #e39a10; --orange: #925a00; --green: #1f7636; --shade: #fbeceb; --panel: #f4f6f9;
    --mark: #ffeaa6;
  }
  @media screen and (prefers-color-scheme: dark) {
    :root {
      --ground: #141a22; --text: #e6ebf2; --quiet: #a0acbd; --line: #364152; --edge: #66748a; --blue: #6ea8ee;
      --red: #ff8175; --amber: #f0b445; --orange: #f0b445; --green: #6fce8a; --shade: #2f2026; --panel: #1c2430;
      --mark: #54430f;
    }
  }
  body {
    margin: 0 auto; padding: 1.5rem clamp(.75rem, 4vw, 3rem) 4rem; max-width: 66rem; background: var(--ground);
    color: var(--text); font: 1rem/1.55 system-ui, "Helvetica Neue", Arial, sans-serif; overflow-wrap: break-word;
  }
  h1 { font-size: 2rem; line-height: 1.3; margin: 0 0 .5rem; overflow-wrap: anywhere; }
  h2 { font-size: 1.4rem; margin: 2.25rem 0 .75rem; }
  h3 { font-size: 1.15rem; margin: 0 0 .5rem; }
  h4 { font-size: 1rem; margin: 1.25rem 0 .5rem; }
  p { margin: .5rem 0; }
  a { color: var(--blue); }
  code, pre { font: .875rem/1.45 ui-monospace, Menlo, Consolas, monospace; }
  code, pre, .why { white-space: pre-wrap; overflow-wrap: anywhere; }
  pre { margin: 0; }
  mark { background: var(--mark); color: inherit; font-weight: 700; }
  del { color: var(--red); }
  .quiet { color: var(--quiet); font-weight: 400; }
  .count { white-space: nowrap; }
  .small { font-size: .875rem; }
  .unseen { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); white-space: nowrap; }
  .passed { --tone: var(--green); }
  .failed { --tone: var(--red); }
  .none, .differences { --tone: var(--orange); }
  .summary { margin: 1rem 0; padding: 1rem 1.25rem; background: var(--panel); border-left: .4rem solid var(--tone); }
  .summary h2 { margin: 0; font-size: 1.6rem; line-height: 1.3; }
  .outcome { color: var(--tone); }
  .card { border: 1px solid var(--line); border-radius: .5rem; padding: 1rem clamp(.6rem, 2vw, 1.25rem); }
  .card + .card { margin-top: 1rem; }
  .fix { padding: .5rem .75rem; background: var(--panel); border-radius: .35rem; }
  .pairs { display: grid; grid-template-columns: fit-content(13rem) minmax(0, 1fr); gap: .4rem 1.25rem; }
  .pairs dt { color: var(--quiet); }
  .pairs dd { margin: 0; line-height: 1.4; align-self: center; }
  .facts { display: flex; flex-wrap: wrap; gap: .75rem 2.5rem; margin: 0 0 1rem; }
  .facts div { display: flex; flex-direction: column-reverse; }
  .facts dd { margin: 0; font-size: 1.9rem; font-weight: 650; line-height: 1.2; }
  .facts dt { color: var(--quiet); }
  table { border-collapse: collapse; margin: 1rem 0; font-variant-numeric: tabular-nums; }
  th, td { text-align: left; padding: .3rem 1.25rem .3rem 0; border-bottom: 1px solid var(--line); }
  .wide { overflow-x: auto; }
  .wide td { white-space: nowrap; }
  th:last-child, td:last-child { padding-right: 0; }
  details { margin: .5rem 0 0; }
  summary { cursor: pointer; padding: .15rem 0; }
  img { max-width: 100%; margin: .75rem 0; display: block; border-radius: .5rem; }
  .results { list-style: none; padding: 0; margin: .5rem 0; }
  .results li { display: grid; grid-template-columns: 5.5rem minmax(0, 1fr); padding: .25rem 0; }
  .results div { overflow-wrap: anywhere; }
  .results b { font-weight: 650; }
  .good { color: var(--green); }
  .bad { color: var(--red); }
  .open { color: var(--orange); }
  @media (max-width: 40rem) {
    h1 { font-size: 1.5rem; }
    th, td { padding-right: .6rem; font-size: .9rem; }
    .summary { padding: .75rem; }
    .pairs { display: block; }
    .pairs dt { margin-top: .5rem; }
  }
  @media print {
    :root { color-scheme: light; font-size: 10pt; print-color-adjust: exact; }
    body { max-width: none; padding: 0; }
    h2, h3, h4 { break-after: avoid; }
    .summary, .states, tr, .results li { break-inside: avoid; }
    details:not([open]) { display: none; }
  }
`;
