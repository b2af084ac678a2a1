// The limits on PartiQL statements: how deeply they may nest, how large their numbers may be, and how many reads one
// SELECT may cause.

/** The maximum nesting of parentheses, literals, signs and NOTs. This limit is Azimuth's, not DynamoDB's. */
export const nestingMax = 250;
/** The maximum number of lists and maps around a value in a literal. */
export const literalNestingMax = 31;
export const listIndexMax = 2_147_483_647;
/** Exponents and scales of number literals are 32-bit integers. */
export const exponentMax = 2_147_483_647;
export const exponentMin = -2_147_483_648;
/** The maximum number of reads in one SELECT, which DynamoDB calls "decomposed read operations". */
export const readsMax = 50;
/** The maximum number of operators in a WHERE, and in all SETs together. */
export const operatorsMax = 300;
