// Polyfills the parts of JavaScript's standard library that are newer than Node 18. The npm package's processes load
// this file first on that version. The list matches `lib` in the adjacent tsconfig.json, so the compiler rejects any
// other newer feature.
"use strict";
require("core-js/es/array/to-reversed");
require("core-js/es/array/to-sorted");
require("core-js/es/array/to-spliced");
require("core-js/es/array/with");
require("core-js/es/map/group-by");
require("core-js/es/object/group-by");
require("core-js/es/promise/with-resolvers");
