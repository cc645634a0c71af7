// The build replaces this module with a CommonJS bundle of the package, which is an ES module that Jest cannot require.
export { default as stringWidth } from "string-width";
