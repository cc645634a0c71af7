// Our declarations use ErrorOptions, which the ES2020 target of `pulumi new typescript` lacks.
/// <reference lib="es2022.error" preserve="true" />

import "../launch/require-node";
