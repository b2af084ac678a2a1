// The entry of the console's page. The order of the imports is that of the style sheets.
import "./tokens.css";
import "./page.css";
import { render } from "preact";
import { App } from "./app.tsx";
import "./narrow-screen.css";
import "./guest.css";

document.querySelector("noscript")?.remove();
render(<App />, document.body);
