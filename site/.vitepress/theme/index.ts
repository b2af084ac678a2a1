// Adds language tabs to VitePress's default theme.
import type { Theme } from "vitepress";
import { enhanceAppWithTabs } from "vitepress-plugin-tabs/client";
import DefaultTheme from "vitepress/theme";
import "./tabs.css";

// oxlint-disable-next-line import/no-default-export -- VitePress reads the default export.
export default { extends: DefaultTheme, enhanceApp: ({ app }) => enhanceAppWithTabs(app) } satisfies Theme;
