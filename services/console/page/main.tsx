// The entry of the console's page. The order of the imports is that of the style sheets.
import "./tokens.css";
import "./page.css";
import { render } from "preact";
import { App } from "./app.tsx";
import "./narrow-screen.css";
import "./guest.css";

// While Enter is held, the browser would submit a form or press a button again as soon as its action has ended.
addEventListener("keydown", (event) => {
  if (event.repeat && event.key === "Enter" && !(event.target instanceof HTMLTextAreaElement)) event.preventDefault();
});
document.querySelector("noscript")?.remove();
render(<App />, document.body);
