import type { z } from "zod";
import type { RunReport, runReportSchema } from "../../../automation/report/run-report";

type Frozen<T> = { readonly [Key in keyof T]: Frozen<T[Key]> };
/** Assignability overlooks an optional key that only one side has. */
type Complete<T> = { readonly [Key in keyof T]-?: Complete<T[Key]> };
type Parsed = Frozen<z.infer<typeof runReportSchema>>;
type Fits<Given extends Wanted, Wanted> = Given;

/** This stops compiling, and names the field, if the report's schema and its generated types differ. */
export type Agreement = [
  Fits<Parsed, RunReport>,
  Fits<RunReport, Parsed>,
  Fits<Complete<Parsed>, Complete<RunReport>>,
  Fits<Complete<RunReport>, Complete<Parsed>>,
];
